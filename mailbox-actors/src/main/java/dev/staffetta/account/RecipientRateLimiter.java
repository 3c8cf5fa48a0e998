package dev.staffetta.account;

import dev.staffetta.config.AccountSettings;
import dev.staffetta.model.Refusal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the number of recipients that an account may send to.
 *
 * <p>It counts in memory and persists the count only occasionally: a write per recipient would cost
 * more than the message, and losing a few counts in a crash does little harm. A low-volume sender
 * thus costs no write, and a bulk sender is still stopped.
 *
 * <p>Owned by one account's actor and used only on its thread.
 */
final class RecipientRateLimiter {
  private static final int WRITES_PER_LIMIT = 100;

  private final AccountSettings.Submission limits;

  /** Counted and not written yet, in the slot of this number. */
  private int counted;

  private long slot;

  RecipientRateLimiter(AccountSettings.Submission limits) {
    this.limits = limits;
  }

  /**
   * Counts recipients, against the command's limits where it has some; a negative number refunds.
   *
   * @param written what the account has written so far
   * @return what is to be written before they are answered; mostly nothing
   * @throws Refusal with LIMIT if they are too many
   */
  List<AccountChange> count(
      SentRecipientCounts written, AccountCommand.CountRecipients command, Instant now) {
    int recipients = command.recipients();
    long current = SentRecipientCounts.slot(now);
    SentRecipientCounts all = written.plus(slot, counted);
    if (all.lastHour(current) + recipients > command.perHour().orElse(limits.recipientsPerHour())) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "you have sent to %d recipients in an hour".formatted(all.lastHour(current)));
    }
    if (all.lastDay(current) + recipients > command.perDay().orElse(limits.recipientsPerDay())) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "you have sent to %d recipients in a day".formatted(all.lastDay(current)));
    }
    List<AccountChange> changes = new ArrayList<>();
    if (current != slot) {
      takeInto(changes, 1);
      slot = current;
    }
    counted += recipients;
    // A low limit of the account or its domain must also hold when the account was idle meanwhile.
    int lowest =
        Math.min(
            command.perHour().orElse(Integer.MAX_VALUE),
            command.perDay().orElse(Integer.MAX_VALUE));
    takeInto(changes, Math.min(limits.writeEvery(), Math.max(1, lowest / WRITES_PER_LIMIT)));
    return changes;
  }

  private void takeInto(List<AccountChange> changes, int atLeast) {
    if (counted >= atLeast) {
      changes.add(new AccountChange.RecipientsSubmitted(slot, counted));
      counted = 0;
    }
  }
}
