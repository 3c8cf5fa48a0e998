package dev.staffetta.mailbox;

import dev.staffetta.journal.SegmentedSnapshot;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import java.util.List;

/**
 * A mailbox's snapshot without its messages, which are written in segments.
 *
 * @param state without messages
 */
record MailboxSnapshotRoot(MailboxState state) implements SegmentedSnapshot.Root {
  @Override
  public MailboxState withSegments(List<Object> segments) {
    return state.withMessages(
        LegacyKeywordConverter.named(
            MessageTable.ofSegments(segments.stream().map(MessageSegment.class::cast).toList()),
            state.keywords()),
        state.highestModseq());
  }
}
