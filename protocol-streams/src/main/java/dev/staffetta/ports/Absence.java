package dev.staffetta.ports;

import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Stores each account's vacation auto-reply settings (RFC 8621 8). An acknowledged change is
 * durable and applies to all mail that arrives after it.
 */
public interface Absence {
  /** What an account has answered. */
  CompletionStage<AbsenceNotice> notice(AccountId account);

  /**
   * Changes it.
   *
   * @param change from what is there to what is to be there; a {@link Refusal} that it throws is
   *     answered; called again, with what is there then, when somebody else was quicker
   * @return what is there now
   */
  CompletionStage<AbsenceNotice> change(AccountId account, UnaryOperator<AbsenceNotice> change);
}
