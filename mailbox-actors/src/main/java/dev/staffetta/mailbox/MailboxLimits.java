package dev.staffetta.mailbox;

import dev.staffetta.config.MailboxSettings;

/**
 * Limits on how much a mailbox handles at a time.
 *
 * @param messages the maximum number of messages in a mailbox
 * @param copied the maximum in one copy, which is atomic
 * @param removed the maximum in one expunge or move
 * @param flagged the maximum in one change of flags
 */
record MailboxLimits(int messages, int copied, int removed, int flagged) {
  static MailboxLimits of(MailboxSettings settings) {
    return new MailboxLimits(
        settings.maxMessages(),
        settings.maxCopied(),
        settings.removedAtATime(),
        settings.flaggedAtATime());
  }
}
