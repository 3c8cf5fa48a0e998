package dev.staffetta.delivery;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.rules.SieveFilterRunner;
import dev.staffetta.rules.VacationReplySender;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Delivers messages according to their recipients' Sieve scripts.
 *
 * @param placement of what stays here
 * @param distribution how all that a rule wants is done
 */
record SieveDelivery(
    SieveFilterRunner rules,
    VacationReplySender answers,
    LocalDelivery placement,
    Folders folders,
    DeliveryFanOut distribution) {
  /**
   * A mail that has come to an account with rules.
   *
   * @param recipient whom the sender named
   * @param isForOthers whether that address leads to others, too
   * @param sendOn sends it to other addresses in the account's name; fails if nobody is there
   */
  record Arrival(
      AccountId account,
      Envelope envelope,
      MailAddress recipient,
      boolean isForOthers,
      SpooledMessage message,
      Instant now,
      Function<List<MailAddress>, CompletionStage<Void>> sendOn) {}

  /** The way of this mail: to be gone again until it is at its end. */
  SieveDeliveryTask newTask(Arrival arrival) {
    return new SieveDeliveryTask(this, arrival);
  }
}
