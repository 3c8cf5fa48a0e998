package dev.staffetta.model;

/**
 * The counters of a {@link MessageSegment} that SELECT and STATUS need, and its UID range.
 * Available even while the segment's messages are not loaded.
 *
 * @param messages the number of messages, at least 1
 * @param unseen the number without \Seen
 * @param firstUnseen the 0-based index of the first unseen message; {@code messages} if there is
 *     none
 * @param deleted the number with \Deleted
 * @param sizeInBytes the total size of all messages
 * @param deletedInBytes the total size of the messages with \Deleted
 * @param keywordBytes the approximate memory used by the distinct keyword sets
 */
public record SegmentSummary(
    int messages,
    long firstUid,
    long lastUid,
    long highestModseq,
    int unseen,
    int firstUnseen,
    int deleted,
    long sizeInBytes,
    long deletedInBytes,
    int keywordBytes) {}
