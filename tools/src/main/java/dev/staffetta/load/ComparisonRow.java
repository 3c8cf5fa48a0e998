package dev.staffetta.load;

import com.google.common.base.Suppliers;
import dev.staffetta.load.ColdAccounts.Operation;
import dev.staffetta.load.SmtpDeliveryWorkload.Latency;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A row of the comparison.
 *
 * @param name as {@code --rows} takes it
 */
record ComparisonRow(String name, String description, Procedure procedure) {
  static final int ORDINARY = 4_000;
  static final Supplier<MailSource> ORDINARY_MAIL =
      Suppliers.memoize(() -> MailSource.typical(ORDINARY));
  private static final int LARGE = 51_000;
  private static final String FLAGS = "UID FETCH 1:* (FLAGS)";
  private static final String ENVELOPES = "UID FETCH 1:* (ENVELOPE)";
  private static final String SUBJECT = "SEARCH SUBJECT nowhere";

  /** What Thunderbird asks of a folder that it has not seen, filters on a few fields included. */
  private static final String NEW_FOLDER =
      "UID FETCH 1:* (UID RFC822.SIZE FLAGS BODY.PEEK[HEADER.FIELDS (From To Cc Bcc Subject Date"
          + " Message-ID Priority X-Priority References Newsgroups In-Reply-To Content-Type"
          + " Reply-To Sender List-Id List-Post Delivered-To X-Spam-Flag X-Spam-Status)])";

  /**
   * How much mail the rows use.
   *
   * @param messages in the folder that is read; the POP3, aged and realistic rows scale with it
   * @param largeMessages in the large mailbox
   * @param agedMessages the inbox sizes of the aged rows
   */
  record Scale(int messages, int largeMessages, List<Integer> agedMessages) {
    static final int DEFAULT_MESSAGES = 10_000;

    /** The messages of all aged accounts of one size together. */
    static final int AGED_MESSAGES_IN_TOTAL = 1_000_000;

    static final int MAX_AGED_ACCOUNTS = 100;

    /** Scales an amount that is {@code usual} at the default scale. */
    int of(int usual, int least) {
      return (int)
          Math.max(least, (long) usual * Math.min(messages, DEFAULT_MESSAGES) / DEFAULT_MESSAGES);
    }
  }

  /**
   * The rows of these names, in the order in which they must run; all if none is named. The part of
   * a name before its hyphen, such as {@code first}, names all rows that begin so.
   */
  static List<ComparisonRow> named(List<String> names, Scale scale) {
    List<ComparisonRow> all =
        Stream.of(
                firstCalls(scale),
                deliveries(scale),
                repeatedCalls(scale),
                afterRestart(scale),
                agedAccounts(scale))
            .flatMap(List::stream)
            .toList();
    for (String name : names) {
      if (all.stream().noneMatch(row -> row.isNamed(name))) {
        throw new IllegalArgumentException(
            "no row is called '"
                + name
                + "'; there are "
                + all.stream().map(ComparisonRow::name).collect(Collectors.joining(", ")));
      }
    }
    return all.stream()
        .filter(row -> names.isEmpty() || names.stream().anyMatch(row::isNamed))
        .toList();
  }

  /** The accounts that the cold ones of these rows use. */
  static List<String> coldAccountsOf(List<ComparisonRow> rows) {
    return rows.stream()
        .flatMap(row -> row.procedure().coldAccounts().stream())
        .distinct()
        .toList();
  }

  boolean isCold() {
    return !procedure.coldAccounts().isEmpty();
  }

  private boolean isNamed(String given) {
    return name.equals(given) || name.startsWith(given + "-");
  }

  /** The rows that run first, before the servers have seen an IMAP client. */
  private static List<ComparisonRow> firstCalls(Scale scale) {
    FilledInbox inbox = FilledInbox.delivered(BenchmarkAccounts.NEWCOMER, scale.messages());
    String of = ", first calls on " + scale.messages() + " messages";
    int each = scale.of(400, 1);
    return List.of(
        new ComparisonRow(
            "first-pop3",
            "10 users fetch and delete " + each + " messages each, the first times",
            new FirstPop3Downloads(each)),
        new ComparisonRow(
            "first-new-folder",
            "Thunderbird's first sync" + of,
            new FirstImapCalls(inbox, NEW_FOLDER, false)),
        new ComparisonRow(
            "first-subject", "SEARCH SUBJECT" + of, new FirstImapCalls(inbox, SUBJECT, false)),
        new ComparisonRow("first-flags", "all flags" + of, new FirstImapCalls(inbox, FLAGS, false)),
        new ComparisonRow(
            "first-envelopes", "all envelopes" + of, new FirstImapCalls(inbox, ENVELOPES, false)));
  }

  private static List<ComparisonRow> deliveries(Scale scale) {
    return List.of(
        delivery("deliver-1", "4 KB messages, 1 connection", 1, ORDINARY_MAIL),
        delivery("deliver-20", "4 KB messages, 20 connections", 20, ORDINARY_MAIL),
        delivery("deliver-100", "4 KB messages, 100 connections", 100, ORDINARY_MAIL),
        new ComparisonRow(
            "dot-to-250",
            "4 KB messages, 1 connection; latency from the final dot",
            new SmtpDeliveryWorkload(1, ORDINARY_MAIL, Latency.FROM_DOT)),
        delivery(
            "deliver-large",
            "51 KB messages, 20 connections",
            20,
            Suppliers.memoize(() -> MailSource.typical(LARGE))),
        delivery(
            "deliver-realistic",
            "realistic mail, 20 connections",
            20,
            Suppliers.memoize(() -> MailSource.realistic(scale.of(500, 20)))));
  }

  private static ComparisonRow delivery(
      String name, String description, int connections, Supplier<MailSource> mail) {
    return new ComparisonRow(
        name, description, new SmtpDeliveryWorkload(connections, mail, Latency.FROM_MAIL_COMMAND));
  }

  private static List<ComparisonRow> repeatedCalls(Scale scale) {
    int each = scale.of(100, 1);
    return List.of(
        new ComparisonRow(
            "pop3",
            "10 users fetch and delete " + each + " messages each",
            new Pop3DownloadWorkload(each, ORDINARY)),
        new ComparisonRow("append", "IMAP APPEND, one client", new ImapAppendWorkload(ORDINARY)),
        reading("flags", "all flags", FLAGS, scale),
        reading("new-folder", "Thunderbird's first sync", NEW_FOLDER, scale),
        reading("subject", "SEARCH SUBJECT", SUBJECT, scale),
        reading("envelopes", "all envelopes", ENVELOPES, scale),
        reading("headers", "all headers", "UID FETCH 1:* (BODY.PEEK[HEADER])", scale),
        reading("bodies", "all messages", "UID FETCH 1:* (BODY.PEEK[])", scale),
        reading("body", "SEARCH BODY", "SEARCH BODY nowhere", scale));
  }

  private static ComparisonRow reading(
      String name, String description, String command, Scale scale) {
    return new ComparisonRow(
        name,
        description + ", repeated on " + scale.messages() + " messages",
        new ImapReadWorkload(command, scale.messages(), ORDINARY));
  }

  /** The rows that run last, since a restart loses the compiled code. */
  private static List<ComparisonRow> afterRestart(Scale scale) {
    FilledInbox large = FilledInbox.copied(BenchmarkAccounts.ARCHIVE, scale.largeMessages());
    String of = scale.largeMessages() + " messages after a restart";
    return List.of(
        new ComparisonRow(
            "large-select", "the first SELECT of " + of, new SelectAfterRestart(large)),
        new ComparisonRow(
            "large-flags",
            "all flags, first calls on " + of,
            new FirstImapCalls(large, FLAGS, true)));
  }

  private static List<ComparisonRow> agedAccounts(Scale scale) {
    List<ComparisonRow> rows = new ArrayList<>();
    for (int size : scale.agedMessages()) {
      int count =
          scale.of(Math.min(Scale.MAX_AGED_ACCOUNTS, Scale.AGED_MESSAGES_IN_TOTAL / size), 2);
      List<String> accounts = BenchmarkAccounts.prefixed("aged" + size + "-", count);
      String inboxes = " each of %d cold inboxes of %d messages".formatted(count, size);
      rows.add(
          new ComparisonRow(
              "aged-poll-" + size,
              "a phone's poll of" + inboxes,
              new ColdAccounts(Operation.POLL, accounts, size)));
      rows.add(
          new ComparisonRow(
              "aged-deliver-" + size,
              "a 4 KB message to" + inboxes,
              new ColdAccounts(Operation.DELIVER, accounts, size)));
      rows.add(
          new ComparisonRow(
              "untouched-poll-" + size,
              "a phone's poll of each of %d inboxes of %d messages, unused since a restart"
                  .formatted(3 * count, size),
              new UntouchedAccounts(
                  new ColdAccounts(Operation.POLL, accounts, size),
                  BenchmarkAccounts.prefixed("untouched" + size + "-", 3 * count))));
    }
    return rows;
  }
}
