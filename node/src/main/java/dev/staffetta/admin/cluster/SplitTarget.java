package dev.staffetta.admin.cluster;

/**
 * The result of a request to split partitions.
 *
 * @param partitions how many the cluster has now
 * @param target how many it is to have
 */
public record SplitTarget(int partitions, int target) {}
