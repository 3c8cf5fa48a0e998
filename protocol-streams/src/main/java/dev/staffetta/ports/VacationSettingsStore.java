package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.VacationSettings;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Stores each account's vacation auto-reply settings (RFC 8621 8). An acknowledged change is
 * durable and applies to all mail that arrives after it.
 */
public interface VacationSettingsStore {
  /** What an account has answered. */
  CompletionStage<VacationSettings> settings(AccountId account);

  /**
   * Changes it.
   *
   * @param change from what is there to what is to be there; a {@link dev.staffetta.model.Refusal}
   *     that it throws is answered; called again, with what is there then, when somebody else was
   *     quicker
   * @return what is there now
   */
  CompletionStage<VacationSettings> change(
      AccountId account, UnaryOperator<VacationSettings> change);
}
