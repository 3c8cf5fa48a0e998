package dev.staffetta.model;

/**
 * What SELECT and STATUS need to know of a {@link MessageSegment}, and what locates a message in a
 * table. It is known even while the segment's messages are not loaded.
 *
 * @param messages how many, at least 1
 * @param highestModseq of any of its messages
 * @param unseen how many lack \Seen
 * @param firstUnseen index of the first of those, from 0; {@code messages} if there is none
 * @param deleted how many have \Deleted
 * @param sizeInBytes of all messages together
 * @param deletedInBytes of those with \Deleted
 * @param keywordBytes about how much memory the different sets of keywords take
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
