package dev.staffetta.imap;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import java.util.HexFormat;

/**
 * Object identifiers by which a client recognizes mailboxes and messages after a rename or move
 * (RFC 8474). They are scoped to one account.
 */
public final class ImapObjectIds {
  private ImapObjectIds() {}

  /** MAILBOXID: a rename keeps it, a new mailbox of an old name has another (RFC 8474 4). */
  public static String of(MailboxId mailbox) {
    return "F" + mailbox.number();
  }

  /** MAILBOXID for a user who also sees other accounts, whose mailboxes have the same numbers. */
  public static String of(MailboxId mailbox, AccountId user) {
    return mailbox.account().equals(user)
        ? of(mailbox)
        : of(mailbox) + "-" + new ContentId(0, 0).derived(mailbox.account().key());
  }

  /** EMAILID: copies and moves keep it, since the content is the same (RFC 8474 5.1). */
  public static String of(ContentId content) {
    return "M" + content;
  }

  /** THREADID: of the thread that an account's index put a message into (RFC 8474 5.2). */
  public static String ofThread(long thread) {
    return "T" + HexFormat.of().toHexDigits(thread);
  }
}
