/**
 * Routing of requests to a partition's leader: {@code RaftRequestSubmitter} retries a request until
 * it is answered, against this node's own Raft server or whichever node leads. Requests are opaque
 * here.
 */
package dev.staffetta.store.leader;
