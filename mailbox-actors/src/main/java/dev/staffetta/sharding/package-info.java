/**
 * What all entities share: how one is located by name, how requests are sent to it, and how they
 * are retried while it moves. Depends on no particular entity. Requests to a node rather than to an
 * entity go through {@link dev.staffetta.sharding.NodeService}.
 */
package dev.staffetta.sharding;
