package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * A node that leads, or led, a partition in a Raft term. Raft has at most one leader per term, so
 * this never becomes false; a newer term supersedes it. During an election, however, a replica may
 * report the new term with the old leader: see {@link
 * PartitionLeaderRegistry#learn(PartitionLeadership, boolean)}.
 *
 * @param node the node's name
 */
@JsonTypeName("Leadership")
public record PartitionLeadership(int partition, long term, String node) {}
