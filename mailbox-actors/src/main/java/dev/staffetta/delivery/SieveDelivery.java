package dev.staffetta.delivery;

import dev.staffetta.inbound.spamtraining.LazyMessageFeatures;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sievefilter.AutomaticMessageSender;
import dev.staffetta.sievefilter.SieveFilterRunner;
import dev.staffetta.smtp.message.AuthorVerifier;
import java.time.Instant;
import org.apache.pekko.stream.Materializer;

/**
 * Delivers messages according to their recipients' sender lists and Sieve scripts.
 *
 * @param answers sends auto-replies and notifications
 * @param placement of what stays here
 * @param distribution carries out all actions
 */
record SieveDelivery(
    SieveFilterRunner rules,
    AutomaticMessageSender answers,
    AuthorVerifier authors,
    LocalDelivery placement,
    SpamFilterService spamFilter,
    SieveFolderResolver folders,
    DeliveryFanOut distribution,
    Materializer materializer) {
  /**
   * A message that has arrived for an account whose mail is filtered.
   *
   * @param hasFilters whether the account has filters of its own
   * @param isSuspended whether it sends nothing: no redirect, auto-reply or notification
   * @param recipient whom the sender named
   * @param isForOthers whether that address leads to others, too
   * @param isEdited whether another account's script has changed it
   */
  record Arrival(
      AccountId account,
      boolean hasFilters,
      boolean isSuspended,
      Envelope envelope,
      MailAddress recipient,
      boolean isForOthers,
      SpooledMessage message,
      LazyMessageFeatures features,
      Instant now,
      RecipientTrace trace,
      boolean isEdited,
      ScriptOutbox outbox) {}

  /** The delivery of a message, to be executed again until it has succeeded. */
  FilteredDeliveryTask newTask(Arrival arrival) {
    return new FilteredDeliveryTask(this, arrival);
  }
}
