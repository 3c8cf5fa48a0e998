package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FlagRights;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.imap.fetch.FetchRenderer;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.util.ByteString;

/**
 * The untagged responses that update a client about its mailbox: EXPUNGE, EXISTS, RECENT, FETCH
 * with FLAGS, and FLAGS when there are new keywords (RFC 3501 5.2, 7.2.6, 7.3, 7.4).
 *
 * @param after the selection's state once the lines are sent
 * @param lines rendered lazily as they are consumed
 * @param count the number of lines
 */
record MailboxUpdates(SelectedMailbox after, Iterable<ByteString> lines, int count) {
  /** Whether EXPUNGE responses, which change sequence numbers, may be sent (RFC 3501 7.4.1). */
  enum ExpungePolicy {
    TOLD,
    KEPT_BACK
  }

  /**
   * How updates are reported to a client.
   *
   * @param withUid whether FETCH includes the UID, as in a UID command (RFC 3501 6.4.8)
   * @param withModseq whether FETCH includes the modseq (RFC 7162 3.1)
   * @param byVanished whether expunges are reported as VANISHED (RFC 7162 3.2.10)
   * @param isUidOnly whether UIDFETCH takes the place of FETCH (RFC 9586 3.6)
   * @param reportsFlags false if the client wants no FlagChange events (RFC 5465 5.1)
   */
  record UpdateOptions(
      ExpungePolicy expunges,
      boolean withUid,
      boolean withModseq,
      boolean byVanished,
      boolean isUidOnly,
      boolean reportsFlags) {
    private List<Attribute> items() {
      List<Attribute> items = new ArrayList<>(List.of(Attribute.FLAGS));
      if (withUid && !isUidOnly) {
        items.add(0, Attribute.UID);
      }
      if (withModseq) {
        items.add(Attribute.MODSEQ);
      }
      return items;
    }
  }

  /**
   * Computes the pending updates of a selection.
   *
   * @param forcedFlagUids the UIDs whose flags are reported even if unchanged
   */
  static MailboxUpdates of(
      SelectedMailbox selection, UpdateOptions options, UidSet forcedFlagUids) {
    MessageTable reported = selection.told();
    MessageTable now = selection.current().messages();
    MessageTableDiff changes =
        MessageTableDiff.between(reported, now, forcedFlagUids, options.withModseq());
    boolean reportsExpunges = options.expunges() == ExpungePolicy.TOLD;
    MessageTable after = tableAfterUpdates(selection, changes, options.expunges());
    SelectedMailbox next =
        selection.withReported(
            after,
            selection.current().keywords(),
            reportsExpunges || changes.expunged().length == 0);
    List<ByteString> leadingLines = new ArrayList<>(keywords(selection));
    if (reportsExpunges && options.byVanished() && changes.expunged().length > 0) {
      LongStream uids = Arrays.stream(changes.expunged()).mapToLong(reported::uid);
      leadingLines.add(line("* VANISHED " + UidSet.ofAscending(uids)));
    }
    int[] expunged = reportsExpunges && !options.byVanished() ? changes.expunged() : new int[0];
    List<ByteString> trailingLines = new ArrayList<>();
    if (changes.added() > 0) {
      trailingLines.add(line("* " + after.size() + " EXISTS"));
    }
    int recent = selection.recent().count(after);
    boolean hasRecentChanged = changes.added() > 0 || recent != selection.recent().count(reported);
    if (hasRecentChanged && selection.reportsRecent()) {
      trailingLines.add(line("* " + recent + " RECENT"));
    }
    List<Attribute> items = options.items();
    int[] changed =
        options.reportsFlags()
            ? changes.changed()
            : Arrays.stream(changes.changed())
                .filter(n -> forcedFlagUids.contains(reported.uid(n)))
                .toArray();
    int firstFetchIndex = leadingLines.size() + expunged.length;
    int count = firstFetchIndex + changed.length + trailingLines.size();
    IntFunction<ByteString> line =
        i -> {
          if (i < leadingLines.size()) {
            return leadingLines.get(i);
          }
          if (i < firstFetchIndex) {
            return expungeLine(expunged, i - leadingLines.size());
          }
          if (i < firstFetchIndex + changed.length) {
            return fetchLine(
                next, reported.uid(changed[i - firstFetchIndex]), items, options.isUidOnly());
          }
          return trailingLines.get(i - firstFetchIndex - changed.length);
        };
    Iterable<ByteString> lines = () -> IntStream.range(0, count).mapToObj(line).iterator();
    return new MailboxUpdates(next, lines, count);
  }

  boolean isEmpty() {
    return count == 0;
  }

  private static MessageTable tableAfterUpdates(
      SelectedMailbox selection, MessageTableDiff changes, ExpungePolicy expunges) {
    MessageTable now = selection.current().messages();
    if (expunges == ExpungePolicy.TOLD || changes.expunged().length == 0) {
      return now;
    }
    MessageTable after = selection.told();
    if (changes.changed().length > 0) {
      after = after.withFlags(selection.currentRows(changes.changed()));
    }
    if (changes.added() > 0) {
      List<Message> added =
          IntStream.rangeClosed(now.size() - changes.added() + 1, now.size())
              .mapToObj(now::get)
              .toList();
      after = after.append(added);
    }
    return after;
  }

  /**
   * Formats an EXPUNGE, adjusting the sequence number for the expunges before it (RFC 3501 7.4.1).
   */
  private static ByteString expungeLine(int[] expunged, int index) {
    return line("* " + (expunged[index] - index) + " EXPUNGE");
  }

  /**
   * Reports only the modseqs of messages whose flags the client already knows from its own silent
   * STORE (RFC 7162 3.1.3).
   */
  static MailboxUpdates modseqs(
      SelectedMailbox selection, UidSet uids, boolean withUid, boolean isUidOnly) {
    List<Attribute> items =
        withUid && !isUidOnly
            ? List.of(Attribute.UID, Attribute.MODSEQ)
            : List.of(Attribute.MODSEQ);
    MessageTable reported = selection.told();
    List<Message> rows =
        selection.current().messages().stream(uids)
            .filter(
                row ->
                    reported
                        .find(row.uid())
                        .filter(m -> m.flagSet().equals(row.flagSet()))
                        .isPresent())
            .toList();
    SelectedMailbox after =
        selection.withReported(reported.withFlags(rows), selection.toldKeywords(), false);
    Iterable<ByteString> lines =
        () -> rows.stream().map(row -> fetchLine(after, row.uid(), items, isUidOnly)).iterator();
    return new MailboxUpdates(after, lines, rows.size());
  }

  private static ByteString fetchLine(
      SelectedMailbox after, long uid, List<Attribute> items, boolean isUidOnly) {
    int number = after.told().sequenceNumber(uid);
    return FetchRenderer.response(
        number, after.told().get(number), items, after.recent(), isUidOnly);
  }

  /**
   * The responses that announce new keywords (RFC 3501 7.2.6); they must precede flags that use
   * them.
   */
  static List<ByteString> keywords(SelectedMailbox selection) {
    List<String> keywords = selection.current().keywords();
    if (keywords.equals(selection.toldKeywords())) {
      return List.of();
    }
    return List.of(
        line("* FLAGS " + ImapFormatter.flagList(keywords)), line(permanentFlags(selection)));
  }

  /**
   * The response that lists the flags the client can change permanently (RFC 3501 7.1,
   * PERMANENTFLAGS).
   */
  static String permanentFlags(SelectedMailbox selection) {
    if (selection.isReadOnly()) {
      return "* OK [PERMANENTFLAGS ()] Read-only mailbox";
    }
    MailboxView view = selection.current();
    boolean isFull =
        view.keywords().size() >= Keywords.MAX_IN_MAILBOX
            && view.messages()
                .keywords()
                .map(used -> used.names().size() >= Keywords.MAX_IN_MAILBOX)
                .orElse(true);
    List<String> flags = new ArrayList<>(SystemFlags.SYSTEM_NAMES);
    flags.addAll(view.keywords());
    if (!isFull) {
      flags.add("\\*");
    }
    String permitted = String.join(" ", FlagRights.permitted(selection.rights(), flags));
    return "* OK [PERMANENTFLAGS (" + permitted + ")] Flags permitted";
  }

  private static ByteString line(String text) {
    return ByteString.fromString(text + "\r\n", StandardCharsets.ISO_8859_1);
  }
}
