package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.util.concurrent.CompletionStage;

/** Changes the addresses of accounts. */
public interface AccountRenames {

  /**
   * Gives an account another address, in any hosted domain, and makes its old one an alias. Its
   * key, and so all its stored data, is unchanged. Its open sessions end. An interrupted rename is
   * completed in the background. Does nothing if the account already has that address.
   *
   * @param to an unused address, or an alias whose only target is the account
   * @return the account with its new address
   */
  CompletionStage<AccountId> rename(AccountId account, MailAddress to);
}
