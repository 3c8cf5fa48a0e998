package dev.staffetta.admin.cluster;

/**
 * Something that an operator should look at, although the cluster serves mail.
 *
 * @param kind a stable name for programs, such as {@code job-paused}
 * @param text what is wrong, and what to do
 */
public record StatusWarning(String kind, String text) {}
