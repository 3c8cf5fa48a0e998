/**
 * The building blocks of the admin API. Start at {@link dev.staffetta.admin.endpoint.Operation},
 * the declaration that server and clients share; {@link dev.staffetta.admin.endpoint.Endpoint}
 * binds a handler to it. The rest is the request and its caller, parameters, and responses.
 */
package dev.staffetta.admin.endpoint;
