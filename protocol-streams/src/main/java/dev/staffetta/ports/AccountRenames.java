package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.util.concurrent.CompletionStage;

/** Changes the addresses of accounts. */
public interface AccountRenames {

  /**
   * Gives an account another address, in any hosted domain, and makes its old one an alias. Its
   * key, and so all that is stored of it, stays. Its open sessions end. A rename that was
   * interrupted is completed in the background. Nothing happens if it has that address already.
   *
   * @param to free, or an alias that leads to nothing but the account
   * @return the account with its new address
   */
  CompletionStage<AccountId> rename(AccountId account, MailAddress to);
}
