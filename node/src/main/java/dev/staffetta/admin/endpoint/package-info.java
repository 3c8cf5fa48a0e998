/**
 * What a route of the admin API is made of: its declaration ({@link
 * dev.staffetta.admin.endpoint.Endpoint}), the request and its caller, parameters, and responses.
 */
package dev.staffetta.admin.endpoint;
