package dev.staffetta.imap.sort;

import dev.staffetta.imap.MessageGroups;
import dev.staffetta.imap.MessageGroups.Part;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.UidSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** Reads the summaries of many messages in batches. */
final class Summaries {
  private final Contents contents;
  private final SharedKillSwitch end = KillSwitches.shared("summaries");

  Summaries(Contents contents) {
    this.contents = contents;
  }

  /** These messages in their order, read as the stream is pulled. */
  Source<Summarized, NotUsed> of(AccountId account, MessageTable table, UidSet uids) {
    return MessageGroups.read(
            () ->
                new MessageGroups(
                    table, table.sequenceNumbers(uids).iterator(), MessageGroups::summary),
            1,
            numbers -> read(account, table, numbers))
        .mapConcat(some -> some)
        .via(end());
  }

  /**
   * Ends a stream with the connection. To be behind all stages that wait for something: what is
   * before them may have ended already.
   */
  <T> Graph<FlowShape<T, T>, SharedKillSwitch> end() {
    return end.flow();
  }

  private CompletionStage<Part<List<Summarized>>> read(
      AccountId account, MessageTable table, List<Integer> numbers) {
    List<Message> messages = numbers.stream().map(table::get).toList();
    List<ContentId> ids = messages.stream().map(Message::content).toList();
    return contents
        .summariesOfExisting(account, ids)
        .thenApply(
            summaries ->
                new Part<>(
                    IntStream.range(0, summaries.size())
                        .mapToObj(
                            i -> new Summarized(numbers.get(i), messages.get(i), summaries.get(i)))
                        .toList(),
                    numbers.subList(summaries.size(), numbers.size())));
  }

  /** Stops what is under way: its stages fail. */
  void close() {
    end.abort(new IllegalStateException("the connection ended while messages were sorted"));
  }
}
