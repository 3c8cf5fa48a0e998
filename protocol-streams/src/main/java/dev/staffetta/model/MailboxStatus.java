package dev.staffetta.model;

/**
 * The counters of a mailbox (RFC 9051 6.3.11, STATUS).
 *
 * @param uidNext larger than every UID given so far
 * @param highestModseq RFC 7162 3.1.2.1
 * @param messages how many
 * @param unseen of them without \\Seen
 * @param deleted of them with \\Deleted
 * @param recent of them \\Recent to who would open the mailbox now (RFC 3501 2.3.2)
 * @param sizeInBytes of all messages together
 * @param deletedInBytes of those with \\Deleted
 */
public record MailboxStatus(
    long uidValidity,
    long uidNext,
    long highestModseq,
    int messages,
    int unseen,
    int deleted,
    int recent,
    long sizeInBytes,
    long deletedInBytes) {
  /** The numbers of a view. */
  public static MailboxStatus of(MailboxView view, long recentFrom) {
    MessageTable messages = view.messages();
    return new MailboxStatus(
        view.uidValidity(),
        view.uidNext(),
        view.highestModseq(),
        messages.size(),
        messages.countUnseen(),
        messages.countDeleted(),
        messages.size() - messages.countBelow(recentFrom),
        messages.totalSize(),
        messages.deletedSize());
  }
}
