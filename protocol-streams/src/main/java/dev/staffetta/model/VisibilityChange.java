package dev.staffetta.model;

/**
 * Records that a message in a mailbox became hidden from the user, or visible again: by an expunge,
 * or by \Deleted, which clients without an expunge treat as one (RFC 8621 4.1.1).
 *
 * @param modseq at which it happened
 * @param isGone whether it is out of sight since
 */
public record VisibilityChange(long modseq, long uid, ContentId content, boolean isGone) {}
