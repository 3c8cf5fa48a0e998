package dev.staffetta.smtp.message;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Directory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides who may send from an address (RFC 6409 6.1): whoever receives the replies to it. */
public final class SenderAuthorization {
  private SenderAuthorization() {}

  /** The account's address, a plus-address of it included. */
  public static boolean isOwn(MailAddress sender, AccountId account) {
    String localPart = AccountId.fold(sender.localPart());
    int plus = localPart.indexOf('+');
    String own = account.localPart();
    return sender.domain().equals(account.domain())
        && (own.equals(localPart) || (plus > 0 && own.equals(localPart.substring(0, plus))));
  }

  /** Whether the account may send under the address: its own, or an alias that leads to it. */
  public static CompletionStage<Boolean> mayUse(
      MailAddress address, AccountId account, Directory directory) {
    return isOwn(address, account)
        ? CompletableFuture.completedStage(true)
        : directory.resolvesTo(address, account);
  }
}
