/** Derives the OpenAPI description of the admin API from the route table. */
package dev.staffetta.admin.openapi;
