package dev.staffetta.mailbox;

import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SegmentSummary;
import java.util.ArrayList;
import java.util.List;

/**
 * Enough of a mailbox's table to answer SELECT.
 *
 * @param summaries the summaries of the omitted segments, ascending
 * @param segments the included segments: the one in which the \Recent messages begin, if any
 */
record TableOutline(List<SegmentSummary> summaries, List<MessageSegment> segments) {
  /** The largest outline that fits into a message between nodes, at some 40 bytes per summary. */
  static final int MAX_SEGMENTS = 8192;

  TableOutline {
    summaries = List.copyOf(summaries);
    segments = List.copyOf(segments);
  }

  static TableOutline of(MessageTable table, long recentFrom) {
    List<SegmentSummary> summaries = new ArrayList<>();
    List<MessageSegment> segments = new ArrayList<>();
    for (MessageSegment segment : table.segments()) {
      if (segment.isDividedAt(recentFrom)) {
        segments.add(segment);
      } else {
        summaries.add(segment.summary());
      }
    }
    return new TableOutline(summaries, segments);
  }
}
