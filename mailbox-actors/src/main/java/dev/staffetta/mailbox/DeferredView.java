package dev.staffetta.mailbox;

import com.google.common.base.Suppliers;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SegmentLoader;
import dev.staffetta.model.SegmentSummary;
import dev.staffetta.model.UidSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Supplies the messages of a view that a session got as a {@link TableOutline}.
 *
 * <p>They come from the entity that answered. If that has died or moved, they are taken from the
 * mailbox as it is now. UIDs are only added at the end and every change of flags raises a modseq,
 * so a range of UIDs whose summary is still the same holds the same messages. If one has changed,
 * the load fails. Thread-safe.
 */
final class DeferredView implements SegmentLoader.Source {
  private record Fetched(MessageTable table, Map<Long, MessageSegment> byFirstUid) {}

  private final List<SegmentSummary> summaries;
  private final Supplier<CompletableFuture<Fetched>> fetchedTable;

  private DeferredView(
      List<SegmentSummary> summaries, Supplier<CompletionStage<MessageTable>> table) {
    this.summaries = summaries;
    this.fetchedTable =
        Suppliers.memoize(() -> table.get().thenApply(DeferredView::index).toCompletableFuture());
  }

  /**
   * Creates a view that is not loaded. Nothing is fetched before its table's {@code load} is
   * called.
   *
   * @param head the view without its messages
   * @param outlined fetches the table that the outline describes
   * @param current fetches the mailbox as it is now
   */
  static MailboxView of(
      MailboxView head,
      TableOutline outline,
      Supplier<CompletionStage<MessageTable>> outlined,
      Supplier<CompletionStage<MailboxView>> current) {
    DeferredView source =
        new DeferredView(
            outline.summaries(),
            () ->
                outlined
                    .get()
                    .exceptionallyCompose(
                        failure ->
                            current.get().thenApply(currentView -> messagesOf(currentView, head))));
    List<MessageSegment> segments =
        new ArrayList<>(SegmentLoader.unloaded(outline.summaries(), source));
    for (MessageSegment included : outline.segments()) {
      int at = segments.size();
      while (at > 0 && segments.get(at - 1).firstUid() > included.firstUid()) {
        at--;
      }
      segments.add(at, included);
    }
    return MailboxViewChunkedReply.with(head, MessageTable.ofSegments(segments));
  }

  @Override
  public MessageSegment read(int number) {
    SegmentSummary wanted = summaries.get(number);
    Fetched all = fetchedTable.get().join();
    MessageSegment same = all.byFirstUid().get(wanted.firstUid());
    if (same != null && same.summary().equals(wanted)) {
      return same;
    }
    // The segment may have grown or been merged, so rebuild it from its UID range.
    UidSet uids = new UidSet(List.of(new UidSet.Range(wanted.firstUid(), wanted.lastUid())));
    List<Message> messages = all.table().stream(uids).toList();
    if (messages.size() != wanted.messages()) {
      throw changed();
    }
    MessageSegment rebuilt = MessageSegment.of(messages);
    if (rebuilt.summary().highestModseq() != wanted.highestModseq()) {
      throw changed();
    }
    return rebuilt;
  }

  @Override
  public CompletionStage<Void> run(Runnable reads) {
    return fetchedTable.get().thenRun(reads);
  }

  private static MessageTable messagesOf(MailboxView currentView, MailboxView head) {
    if (currentView.uidValidity() != head.uidValidity()
        || currentView.incarnation() != head.incarnation()) {
      throw changed();
    }
    return currentView.messages();
  }

  private static Fetched index(MessageTable table) {
    Map<Long, MessageSegment> byFirstUid = new HashMap<>();
    for (MessageSegment segment : table.segments()) {
      byFirstUid.put(segment.firstUid(), segment);
    }
    return new Fetched(table, byFirstUid);
  }

  private static Refusal changed() {
    return new Refusal(Refusal.Code.UNAVAILABLE, "the mailbox changed during a failover");
  }
}
