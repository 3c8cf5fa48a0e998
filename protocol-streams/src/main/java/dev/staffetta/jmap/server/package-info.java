/**
 * The entry points, which depend on all data types: request processing, the session object and push
 * states. Start at {@link dev.staffetta.jmap.server.JmapProcessor}.
 */
package dev.staffetta.jmap.server;
