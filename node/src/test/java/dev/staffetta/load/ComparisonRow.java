package dev.staffetta.load;

import java.util.List;

/**
 * A line of the comparison.
 *
 * @param name as one types it
 * @param what the work, for who reads the line
 */
record ComparisonRow(String name, String what, Workload work) {
  static final int ORDINARY = 4_000;
  private static final int LARGE = 51_000;

  /** What Thunderbird asks of a folder that it has not seen, filters on a few fields included. */
  private static final String NEW_FOLDER =
      "UID FETCH 1:* (UID RFC822.SIZE FLAGS BODY.PEEK[HEADER.FIELDS (From To Cc Bcc Subject Date"
          + " Message-ID Priority X-Priority References Newsgroups In-Reply-To Content-Type"
          + " Reply-To Sender List-Id List-Post Delivered-To X-Spam-Flag X-Spam-Status)])";

  /**
   * All there are.
   *
   * @param messages in the mailbox that is read
   */
  static List<ComparisonRow> all(int messages) {
    return List.of(
        new ComparisonRow(
            "deliver-1", "mail by SMTP, 1 connection", new SmtpDeliveryWorkload(1, ORDINARY)),
        new ComparisonRow("deliver-20", "… 20 connections", new SmtpDeliveryWorkload(20, ORDINARY)),
        new ComparisonRow(
            "deliver-100", "… 100 connections", new SmtpDeliveryWorkload(100, ORDINARY)),
        new ComparisonRow(
            "deliver-large", "… of 51 KB, 20 connections", new SmtpDeliveryWorkload(20, LARGE)),
        new ComparisonRow(
            "pop3",
            "10 users read and delete all by POP3",
            new Pop3DownloadWorkload(100, ORDINARY)),
        new ComparisonRow(
            "append", "IMAP APPEND, one after the other", new ImapAppendWorkload(ORDINARY)),
        reading("flags", "UID FETCH 1:* (FLAGS)", "UID FETCH 1:* (FLAGS)", messages),
        reading("new-folder", "what Thunderbird asks of a new folder", NEW_FOLDER, messages),
        reading("subject", "SEARCH SUBJECT", "SEARCH SUBJECT nowhere", messages),
        reading("headers", "all headers", "UID FETCH 1:* (BODY.PEEK[HEADER])", messages),
        reading("bodies", "all messages", "UID FETCH 1:* (BODY.PEEK[])", messages),
        reading("body", "SEARCH BODY", "SEARCH BODY nowhere", messages));
  }

  private static ComparisonRow reading(String name, String what, String command, int messages) {
    return new ComparisonRow(name, what, new ImapReadWorkload(command, messages, ORDINARY));
  }

  /** Those of these names, in the order of all; all where none is named. */
  static List<ComparisonRow> named(List<String> names, int messages) {
    List<ComparisonRow> all = all(messages);
    List<String> known = all.stream().map(ComparisonRow::name).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "no row is called '" + name + "'; there are " + String.join(", ", known));
      }
    }
    return all.stream().filter(row -> names.isEmpty() || names.contains(row.name())).toList();
  }
}
