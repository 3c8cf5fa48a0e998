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
 * @param after the selection once the client was told
 * @param lines made one by one as they are taken
 * @param count how many lines
 */
record MailboxUpdates(SelectedMailbox after, Iterable<ByteString> lines, int count) {
  /** Whether EXPUNGE may be told, which changes sequence numbers (RFC 3501 7.4.1). */
  enum ExpungePolicy {
    TOLD,
    KEPT_BACK
  }

  /**
   * How a client is told.
   *
   * @param withUid whether FETCH names the UID too, as in a UID command (RFC 3501 6.4.8)
   * @param withModseq whether FETCH names the modseq too (RFC 7162 3.1)
   * @param byVanished whether expunges are told by UID (RFC 7162 3.2.10)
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
   * What is to be told.
   *
   * @param flagsOf messages whose flags are told even when they did not change
   */
  static MailboxUpdates of(SelectedMailbox selection, UpdateOptions manner, UidSet flagsOf) {
    MessageTable told = selection.told();
    MessageTable now = selection.current().messages();
    MessageTableDiff changes = MessageTableDiff.between(told, now, flagsOf, manner.withModseq());
    boolean isExpungeTold = manner.expunges() == ExpungePolicy.TOLD;
    MessageTable after = after(selection, changes, manner.expunges());
    SelectedMailbox next =
        selection.withReported(
            after, selection.current().keywords(), isExpungeTold || changes.expunged().length == 0);
    List<ByteString> first = new ArrayList<>(keywords(selection));
    if (isExpungeTold && manner.byVanished() && changes.expunged().length > 0) {
      LongStream uids = Arrays.stream(changes.expunged()).mapToLong(told::uid);
      first.add(line("* VANISHED " + UidSet.ofAscending(uids)));
    }
    int[] expunged = isExpungeTold && !manner.byVanished() ? changes.expunged() : new int[0];
    List<ByteString> last = new ArrayList<>();
    if (changes.added() > 0) {
      last.add(line("* " + after.size() + " EXISTS"));
    }
    int recent = selection.recent().count(after);
    boolean isRecentNews = changes.added() > 0 || recent != selection.recent().count(told);
    if (isRecentNews && selection.reportsRecent()) {
      last.add(line("* " + recent + " RECENT"));
    }
    List<Attribute> items = manner.items();
    int[] changed =
        manner.reportsFlags()
            ? changes.changed()
            : Arrays.stream(changes.changed()).filter(n -> flagsOf.contains(told.uid(n))).toArray();
    int fetches = first.size() + expunged.length;
    int count = fetches + changed.length + last.size();
    IntFunction<ByteString> line =
        i -> {
          if (i < first.size()) {
            return first.get(i);
          }
          if (i < fetches) {
            return expungeLine(expunged, i - first.size());
          }
          if (i < fetches + changed.length) {
            return fetchLine(next, told.uid(changed[i - fetches]), items, manner.isUidOnly());
          }
          return last.get(i - fetches - changed.length);
        };
    Iterable<ByteString> lines = () -> IntStream.range(0, count).mapToObj(line).iterator();
    return new MailboxUpdates(next, lines, count);
  }

  boolean isEmpty() {
    return count == 0;
  }

  private static MessageTable after(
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

  /** Each number is counted after the removals before it (RFC 3501 7.4.1). */
  private static ByteString expungeLine(int[] expunged, int index) {
    return line("* " + (expunged[index] - index) + " EXPUNGE");
  }

  /**
   * The modseqs of messages whose flags the client knows without being told, after its own silent
   * STORE (RFC 7162 3.1.3).
   */
  static MailboxUpdates modseqs(
      SelectedMailbox selection, UidSet uids, boolean withUid, boolean isUidOnly) {
    List<Attribute> items =
        withUid && !isUidOnly
            ? List.of(Attribute.UID, Attribute.MODSEQ)
            : List.of(Attribute.MODSEQ);
    MessageTable told = selection.told();
    List<Message> rows =
        selection.current().messages().stream(uids)
            .filter(
                row ->
                    told.find(row.uid()).filter(m -> m.flagSet().equals(row.flagSet())).isPresent())
            .toList();
    SelectedMailbox after =
        selection.withReported(told.withFlags(rows), selection.toldKeywords(), false);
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

  /** New keywords (RFC 3501 7.2.6), which come before flags that use them. */
  static List<ByteString> keywords(SelectedMailbox selection) {
    List<String> keywords = selection.current().keywords();
    if (keywords.equals(selection.toldKeywords())) {
      return List.of();
    }
    return List.of(
        line("* FLAGS " + ImapFormatter.flagList(keywords)), line(permanentFlags(selection)));
  }

  /** Which flags the client can change for good (RFC 3501 7.1, PERMANENTFLAGS). */
  static String permanentFlags(SelectedMailbox selection) {
    if (selection.isReadOnly()) {
      return "* OK [PERMANENTFLAGS ()] Read-only mailbox";
    }
    MailboxView view = selection.current();
    boolean isFull =
        view.keywords().size() >= Keywords.MAX_IN_MAILBOX
            && view.messages().keywords().names().size() >= Keywords.MAX_IN_MAILBOX;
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
