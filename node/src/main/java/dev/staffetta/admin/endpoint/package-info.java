/**
 * The building blocks of an admin API route: its declaration ({@link
 * dev.staffetta.admin.endpoint.Endpoint}), the request and its caller, parameters, and responses.
 */
package dev.staffetta.admin.endpoint;
