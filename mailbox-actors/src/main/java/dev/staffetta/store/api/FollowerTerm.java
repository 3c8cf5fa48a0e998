package dev.staffetta.store.api;

/**
 * A follower's Raft term, read after a request began. It stands for that follower's answer to a
 * heartbeat, so a leader of the same term need not ask (decision 0067).
 *
 * <p>It vouches only for the request that carries it. Never keep it for a later one.
 *
 * @param group the Raft group, which differs after a split or a recovery
 */
public record FollowerTerm(String group, String node, long term) {}
