package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.PartialRange;
import dev.staffetta.imap.grammar.SearchReturnOptions;
import dev.staffetta.imap.grammar.SearchReturnOptions.ResultOption;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/** Reports the result of a SEARCH or SORT in the form that the command asked for. */
final class SearchResultWriter {
  private final MessageTable table;

  /** The matching messages, in response order. */
  private final int[] sequenceNumbers;

  private final boolean byUid;

  /**
   * @param byUid whether to report UIDs instead of sequence numbers
   */
  SearchResultWriter(MessageTable table, IntStream sequenceNumbers, boolean byUid) {
    this.table = table;
    this.sequenceNumbers = sequenceNumbers.toArray();
    this.byUid = byUid;
  }

  /**
   * Sends the result, and saves it if requested.
   *
   * @param name the response name, unless it is extended
   * @param withModseq whether to include the highest modseq of the matches (RFC 7162 3.1.6)
   */
  void send(ImapStepBuilder step, String name, SearchReturnOptions options, boolean withModseq) {
    save(step, options);
    if (options.isSilent()) {
      return;
    }
    if (options.isExtended()) {
      step.send(extended(tag(step), options, withModseq));
    } else {
      step.emit(new ImapReply.Text(ByteString.fromString(plain(name, withModseq))));
    }
  }

  /**
   * Sends one mailbox's result of a multi-mailbox search. Nothing is sent if there are no matches
   * (RFC 7377 2.1).
   *
   * @param mailbox the correlator that identifies the mailbox in the response
   */
  void sendForMailbox(
      ImapStepBuilder step, String mailbox, SearchReturnOptions options, boolean withModseq) {
    save(step, options);
    if (!options.isSilent() && sequenceNumbers.length > 0) {
      step.send(extended(tag(step) + " " + mailbox, options, withModseq));
    }
  }

  private void save(ImapStepBuilder step, SearchReturnOptions options) {
    if (options.isSaved()) {
      step.select(step.selection().withSavedResult(uids(reportedMessages(options))));
    }
  }

  private static String tag(ImapStepBuilder step) {
    return "TAG " + ImapFormatter.quoted(step.state().underWay().orElseThrow().tag());
  }

  private long number(int index) {
    int sequenceNumber = sequenceNumbers[index];
    return byUid ? table.uid(sequenceNumber) : sequenceNumber;
  }

  private String plain(String name, boolean withModseq) {
    StringBuilder line = new StringBuilder("* ").append(name);
    for (int i = 0; i < sequenceNumbers.length; i++) {
      line.append(' ').append(number(i));
    }
    if (withModseq && sequenceNumbers.length > 0) {
      line.append(" (MODSEQ ")
          .append(highestModseq(IntStream.of(sequenceNumbers)).orElseThrow())
          .append(')');
    }
    return line.append("\r\n").toString();
  }

  /**
   * Formats an ESEARCH response. MIN, MAX and ALL are omitted for an empty result (RFC 4731 3.1).
   */
  private String extended(String correlators, SearchReturnOptions options, boolean withModseq) {
    Set<ResultOption> resultOptions = options.returned();
    StringBuilder line = new StringBuilder("* ESEARCH (" + correlators + ")");
    line.append(byUid ? " UID" : "");
    int last = sequenceNumbers.length - 1;
    if (last >= 0 && resultOptions.contains(ResultOption.MIN)) {
      line.append(" MIN ").append(number(0));
    }
    if (last >= 0 && resultOptions.contains(ResultOption.MAX)) {
      line.append(" MAX ").append(number(last));
    }
    if (resultOptions.contains(ResultOption.COUNT)) {
      line.append(" COUNT ").append(sequenceNumbers.length);
    }
    if (last >= 0 && resultOptions.contains(ResultOption.ALL)) {
      line.append(" ALL ");
      append(line, 0, sequenceNumbers.length);
    }
    options.partial().ifPresent(partial -> appendPartial(line, partial));
    if (withModseq) {
      highestModseq(reportedMessages(options))
          .ifPresent(modseq -> line.append(" MODSEQ ").append(modseq));
    }
    return line.toString();
  }

  private void appendPartial(StringBuilder line, PartialRange partial) {
    int from = partial.from(sequenceNumbers.length);
    int to = partial.to(sequenceNumbers.length);
    line.append(" PARTIAL (").append(partial).append(' ');
    if (from == to) {
      line.append("NIL");
    } else {
      append(line, from, to);
    }
    line.append(')');
  }

  /** Appends results as a sequence set that keeps their order (RFC 5267 3.1). */
  private void append(StringBuilder line, int from, int to) {
    for (int i = from; i < to; i++) {
      line.append(i == from ? "" : ",").append(number(i));
      int first = i;
      while (i + 1 < to && number(i + 1) == number(i) + 1) {
        i++;
      }
      if (i > first) {
        line.append(':').append(number(i));
      }
    }
  }

  /** The messages that the response covers (RFC 4731 3.2, RFC 5182 2.4, RFC 9394 3.2). */
  private IntStream reportedMessages(SearchReturnOptions options) {
    Set<ResultOption> resultOptions = options.returned();
    boolean areAll =
        sequenceNumbers.length == 0
            || options.isSilent()
            || resultOptions.contains(ResultOption.ALL)
            || resultOptions.contains(ResultOption.COUNT);
    if (areAll) {
      return IntStream.of(sequenceNumbers);
    }
    int size = sequenceNumbers.length;
    IntStream.Builder ends = IntStream.builder();
    if (resultOptions.contains(ResultOption.MIN)) {
      ends.add(sequenceNumbers[0]);
    }
    if (resultOptions.contains(ResultOption.MAX)) {
      ends.add(sequenceNumbers[size - 1]);
    }
    IntStream part =
        options
            .partial()
            .map(p -> Arrays.stream(sequenceNumbers, p.from(size), p.to(size)))
            .orElse(IntStream.empty());
    return IntStream.concat(part, ends.build());
  }

  private UidSet uids(IntStream numbers) {
    return UidSet.ofAscending(numbers.sorted().distinct().mapToLong(table::uid));
  }

  /** The highest modseq of these messages. */
  private OptionalLong highestModseq(IntStream numbers) {
    return numbers.mapToLong(number -> table.get(number).modseq()).max();
  }
}
