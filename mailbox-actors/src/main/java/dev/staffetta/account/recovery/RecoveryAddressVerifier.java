package dev.staffetta.account.recovery;

import dev.staffetta.account.auth.AccountAuthorities;
import dev.staffetta.account.auth.PasswordLinks;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Authorities;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Checks that a recovery address is still what was confirmed (decision 0276). It ends when its
 * account is handed over. An administrator's proposal is valid while they could set the password.
 * An address on this cluster is valid while the same account has it, and that has not been secured
 * and is not suspended.
 */
public record RecoveryAddressVerifier(
    PasswordLinks passwordLinks,
    AccountAuthorities authorities,
    Function<MailAddress, CompletionStage<Destination>> routing) {

  /**
   * Where an address leads now.
   *
   * @param account empty unless the address is an account's own, or an alias of it alone
   */
  public record Destination(boolean isHosted, Optional<AccountId> account) {}

  /**
   * Whether links may be sent to the address.
   *
   * @param account at its current address
   */
  public CompletionStage<Boolean> isValid(AccountId account, ConfirmedAddress confirmed) {
    return isValidButForHandover(account, confirmed)
        .thenCombine(
            authorities.check(
                Authority.ofAccount(
                    account,
                    Authority.SAME_HOLDER,
                    Authority.NOT_STORED,
                    confirmed.passwordChanges())),
            (isValid, user) -> isValid && user != Authorities.Status.ENDED);
  }

  /** Whether a stored notice may be sent: the one about a handover is the last that it gets. */
  public CompletionStage<Boolean> isValidButForHandover(
      AccountId account, ConfirmedAddress confirmed) {
    return confirmed
        .issuer()
        .map(issuer -> passwordLinks.hasAuthority(issuer, confirmed.proposed(), account))
        .orElseGet(() -> CompletableFuture.completedStage(true))
        .thenCombine(hasSameHolder(confirmed), Boolean::logicalAnd);
  }

  /** Empty for a remote address; refused for a hosted one that is not one account's. */
  CompletionStage<Optional<Authority>> holderOf(MailAddress address) {
    return routing
        .apply(address)
        .thenCompose(
            found ->
                found.isHosted()
                    ? authorities
                        .current(found.account().orElseThrow(RecoveryAddressVerifier::noHolder))
                        .thenApply(holder -> Optional.of(holder.outlivingCredential()))
                    : CompletableFuture.completedStage(Optional.empty()));
  }

  private CompletionStage<Boolean> hasSameHolder(ConfirmedAddress confirmed) {
    Optional<Authority> holder = confirmed.holder();
    return routing
        .apply(confirmed.address())
        .thenCompose(
            found -> {
              if (holder.isEmpty()) {
                return CompletableFuture.completedStage(!found.isHosted());
              }
              return found.account().map(AccountId::key).equals(holder.map(Authority::id))
                  ? authorities.check(holder.get()).thenApply(Authorities.Status.VALID::equals)
                  : CompletableFuture.completedStage(false);
            });
  }

  private static Refusal noHolder() {
    return new Refusal(
        Refusal.Code.CANNOT,
        "the recovery address is not valid; one on this server must belong to a single account");
  }
}
