package dev.staffetta.domain.account;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DomainSettingsStore;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a domain's archive account at its address. Otherwise the domain's mail would be copied to
 * whoever gets the address next.
 */
public record ArchiveAccountGuard(DomainSettingsStore settings) {
  /** Whether this is the account's own address, in any spelling; a subaddress is not. */
  public static boolean isAddressOf(AccountId account, MailAddress address) {
    return new AccountId(address.toString()).address().equals(account.address());
  }

  /** Refuses the removal or rename of an archive account. */
  public CompletionStage<Void> beforeAddressRelease(AccountId account) {
    return settings
        .current(account.domain())
        .exceptionally(
            failure -> {
              if (Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE) {
                throw Refusal.of(failure);
              }
              return DomainSettings.NONE;
            })
        .thenAccept(
            found -> {
              if (found
                  .get(DomainSettings.ARCHIVE_ACCOUNT)
                  .filter(address -> isAddressOf(account, address))
                  .isPresent()) {
                throw new Refusal(
                    Refusal.Code.CANNOT,
                    "%s gets the archive copies of %s; change or unset its archive-account first"
                        .formatted(account, account.domain()));
              }
            });
  }
}
