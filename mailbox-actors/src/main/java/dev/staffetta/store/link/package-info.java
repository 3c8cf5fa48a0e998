/**
 * The transport between the nodes' Raft servers: frames over TCP or TLS, request dispatch, and
 * Ratis' RPC interfaces on top. Nothing here knows a partition's contents, and nothing outside
 * knows a frame.
 */
package dev.staffetta.store.link;
