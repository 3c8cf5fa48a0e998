package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScripts;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Stores each account's Sieve scripts (RFC 5228), of which the active one filters inbound mail.
 * ManageSieve (RFC 5804) and JMAP (RFC 9661) read and change them. An acknowledged change is
 * durable and applies to all mail that arrives after it.
 */
public interface SieveScriptStore {
  /** All scripts of an account; one that has none has an empty list. */
  CompletionStage<SieveScripts> all(AccountId account);

  /**
   * Changes them. Refused with {@link dev.staffetta.model.Refusal.Code#CANNOT} and a sentence that
   * names the line if a script that is new or has a new text cannot be read.
   *
   * @param change from what is there to what is to be there, by the methods of {@link
   *     SieveScripts}, whose refusals are answered; called again, with what is there then, when
   *     somebody else was quicker
   * @return what is there now
   */
  CompletionStage<SieveScripts> change(AccountId account, UnaryOperator<SieveScripts> change);
}
