package dev.staffetta.imap.sort;

import dev.staffetta.core.async.Stages;
import dev.staffetta.core.memory.compact.Allowance;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.core.model.Message;
import dev.staffetta.core.model.MessageScans;
import dev.staffetta.core.model.MessageSegment;
import dev.staffetta.core.model.MessageTable;
import dev.staffetta.imap.MessageBatcher;
import dev.staffetta.imap.MessageBatcher.PartialBatch;
import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.remote.RemoteReplica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** Reads the summaries of many messages in batches. */
final class SummaryBatchReader {
  private static final int SEGMENTS_PER_WINDOW = 8;
  private static final int ROWS_PER_WINDOW = SEGMENTS_PER_WINDOW * MessageSegment.MAX_SIZE;

  /** A row, and its sequence number in lists. */
  private static final int BYTES_PER_WINDOW_ROW = 96;

  /** Handles the next messages of a list; {@code firstIndex} is the position of the first. */
  interface WindowAction {
    CompletionStage<?> accept(MessageTable loaded, List<Integer> sequenceNumbers, int firstIndex);
  }

  private final ContentStore contents;
  private final Executor executor;
  private final SharedKillSwitch killSwitch = KillSwitches.shared("summaries");
  private volatile boolean isClosed;

  SummaryBatchReader(ContentStore contents, Executor executor) {
    this.contents = contents;
    this.executor = executor;
  }

  /** Loads the rows of ascending sequence numbers, a few segments at a time. */
  CompletionStage<Void> forEachWindow(
      MessageTable table, List<Integer> numbers, Allowance allowance, WindowAction action) {
    allowance.take((long) BYTES_PER_WINDOW_ROW * Math.min(table.size(), ROWS_PER_WINDOW));
    return Stages.repeat(
        0,
        first -> {
          if (isClosed) {
            return CompletableFuture.failedStage(MessageSearcher.ABORTED);
          }
          List<Integer> next =
              numbers.subList(first, Math.min(numbers.size(), first + ROWS_PER_WINDOW));
          return MessageScans.firstWindow(table, next, SEGMENTS_PER_WINDOW)
              .thenComposeAsync(
                  window -> {
                    int end = first + window.sequenceNumbers().size();
                    return action
                        .accept(window.table(), List.copyOf(window.sequenceNumbers()), first)
                        .thenApply(
                            done -> end < numbers.size() ? Optional.of(end) : Optional.empty());
                  },
                  first == 0 ? Runnable::run : executor);
        });
  }

  /** Streams these loaded messages in order, reading their summaries on demand. */
  Source<SortableMessage, NotUsed> stream(
      AccountId account, MessageTable table, List<Integer> sequenceNumbers) {
    return MessageBatcher.read(
            () ->
                new MessageBatcher(
                    table,
                    sequenceNumbers.stream().mapToInt(Integer::intValue).iterator(),
                    MessageBatcher::summaryCost),
            1,
            numbers -> read(account, table, numbers))
        .mapConcat(batch -> batch)
        .via(killSwitchFlow());
  }

  /**
   * A flow that aborts a stream when the connection closes. It must follow all stages that wait,
   * since the stages before them may have completed already.
   */
  <T> Graph<FlowShape<T, T>, SharedKillSwitch> killSwitchFlow() {
    return killSwitch.flow();
  }

  /** Streams all messages of a table that is not empty. */
  Source<SortableMessage, NotUsed> stream(AccountId account, MessageTable table) {
    return stream(account, table, IntStream.rangeClosed(1, table.size()).boxed().toList());
  }

  /** The replica that should read the summaries instead; its queries end with {@link #close}. */
  Optional<RemoteReplica> remoteReplica(AccountId account) {
    return contents
        .remoteReplica(account)
        .map(
            replica ->
                (kind, query) ->
                    isClosed
                        ? CompletableFuture.failedStage(MessageSearcher.ABORTED)
                        : replica.ask(kind, query));
  }

  private CompletionStage<PartialBatch<List<SortableMessage>>> read(
      AccountId account, MessageTable table, List<Integer> numbers) {
    List<Message> messages = numbers.stream().map(table::get).toList();
    List<ContentId> ids = messages.stream().map(Message::content).toList();
    return contents
        .summariesOfExisting(account, ids)
        .thenApply(
            summaries ->
                new PartialBatch<>(
                    IntStream.range(0, summaries.size())
                        .mapToObj(
                            i ->
                                new SortableMessage(
                                    numbers.get(i), messages.get(i), summaries.get(i)))
                        .toList(),
                    numbers.subList(summaries.size(), numbers.size())));
  }

  /** Aborts running reads, whose stages fail. */
  void close() {
    isClosed = true;
    killSwitch.abort(MessageSearcher.ABORTED);
  }
}
