package dev.staffetta.account.recovery;

import com.google.common.base.CharMatcher;
import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.auth.AccountAuthorities;
import dev.staffetta.account.auth.LinkToken;
import dev.staffetta.account.auth.PasswordLink;
import dev.staffetta.account.auth.PasswordLinks;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.RecoveryAddresses;
import dev.staffetta.ports.SecurityNotices;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.smtp.grammar.SmtpPathSyntax;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * {@link RecoveryAddresses} in the accounts' data.
 *
 * @param leadsTo whether an address is the account's own, or an alias or list that reaches it
 */
public record StoredRecoveryAddresses(
    AccountDataStore data,
    RecoveryPolicy policy,
    RecoveryAddressVerifier verifier,
    PasswordLinks passwordLinks,
    AccountAuthorities authorities,
    BiFunction<MailAddress, AccountId, CompletionStage<Boolean>> leadsTo,
    RecoveryRateLimiter limiter,
    LinkMailer mailer,
    SecurityNotices notices,
    Clock clock)
    implements RecoveryAddresses {

  private static final Duration LIFETIME = Duration.ofDays(1);

  /** The user does not expect an administrator's proposal, so it lasts as long as an invitation. */
  private static final Duration PROPOSAL_LIFETIME = Duration.ofDays(7);

  /** A confirmation link that can be used now. */
  public record Confirmation(AccountId account, MailAddress address) {}

  private record Verified(AccountId account, RecoveryLink link, Optional<Authority> holder) {}

  @Override
  public CompletionStage<Status> of(AccountId account) {
    return data.read(account, RecoveryState.CODEC)
        .thenCompose(
            state ->
                pending(state)
                    .thenCombine(
                        obstacle(account, state),
                        (pending, obstacle) -> new Status(state.address(), pending, obstacle)));
  }

  @Override
  public CompletionStage<Void> propose(AccountId account, String address, Authority issuer) {
    LinkToken token = LinkToken.random(account);
    return policy
        .requireAllowed(account)
        .thenApply(allowed -> parse(address))
        .thenCompose(recipient -> requireElsewhere(recipient, account))
        .thenCompose(recipient -> requireHolderInOwnDomain(recipient, account))
        .thenCombine(
            authorities.current(account),
            (recipient, user) -> newLink(token, recipient, user, issuer))
        .thenCompose(
            link -> {
              if (!limiter.admitConfirmation(account, link.recipient())) {
                throw new Refusal(
                    Refusal.Code.CANNOT, "too many confirmation messages; try again in an hour");
              }
              // Stored second, so that a message that is refused leaves nothing pending.
              return mailer
                  .sendConfirmation(account, link, token)
                  .thenCompose(
                      sent ->
                          data.update(
                              account, RecoveryState.CODEC, old -> old.withConfirmation(link)));
            });
  }

  @Override
  public CompletionStage<List<MailAddress>> remove(AccountId account) {
    Supplier<CompletionStage<List<MailAddress>>> removal =
        () ->
            data.change(
                account,
                RecoveryState.CODEC,
                old -> Change.to(RecoveryState.NONE, old.addresses()));
    return data.read(account, RecoveryState.CODEC)
        .thenCompose(
            state ->
                state.address().isEmpty()
                    ? removal.get()
                    : notices.around(
                        account, SecurityNotices.Kind.RECOVERY_ADDRESS_REMOVED, "", removal));
  }

  /** Changes nothing; refused with NONEXISTENT if the link is wrong or has ended. */
  public CompletionStage<Confirmation> describe(String token) {
    return verify(token)
        .thenApply(verified -> new Confirmation(verified.account(), verified.link().recipient()));
  }

  /** Makes a link's recipient the recovery address; refused as {@link #describe} is. */
  public CompletionStage<Void> confirm(String token) {
    return verify(token)
        .thenCompose(
            verified ->
                notices.around(
                    verified.account(),
                    SecurityNotices.Kind.RECOVERY_ADDRESS_SET,
                    verified.link().recipient().toString(),
                    () -> replaceAddress(verified)));
  }

  private CompletionStage<Optional<Obstacle>> obstacle(AccountId account, RecoveryState state) {
    return policy
        .obstacle(account)
        .thenCompose(
            found ->
                found.isPresent() || state.confirmed().isEmpty()
                    ? CompletableFuture.completedStage(found)
                    : verifier
                        .isValid(account, state.confirmed().get())
                        .thenApply(isValid -> isValid ? found : Optional.of(Obstacle.STALE)));
  }

  private CompletionStage<Void> replaceAddress(Verified verified) {
    PasswordLink link = verified.link().link();
    ConfirmedAddress confirmed =
        new ConfirmedAddress(
            verified.link().recipient(),
            link.created(),
            Optional.of(link.issuer().outlivingCredential())
                .filter(issuer -> !isOwn(verified.account(), issuer)),
            verified.holder(),
            link.user().passwordChanges());
    return data.update(
        verified.account(),
        RecoveryState.CODEC,
        old -> {
          if (!old.confirmation().equals(Optional.of(verified.link()))) {
            throw LinkToken.invalid();
          }
          return RecoveryState.of(Optional.of(confirmed));
        });
  }

  private CompletionStage<Verified> verify(String text) {
    return Stages.done()
        .thenApply(start -> LinkToken.parse(text).orElseThrow(LinkToken::invalid))
        .thenCompose(
            token ->
                data.read(token.account(), RecoveryState.CODEC)
                    .thenApply(
                        state ->
                            state
                                .confirmation()
                                .filter(found -> found.link().digest().equals(token.digest()))
                                .orElseThrow(LinkToken::invalid))
                    .thenCompose(link -> verify(token.account(), link)));
  }

  private CompletionStage<Verified> verify(AccountId key, RecoveryLink stored) {
    PasswordLink link = stored.link();
    AccountId account = key.withAddress(link.address());
    CompletionStage<Void> valid =
        isOwn(account, link.issuer())
            ? passwordLinks.requireCurrent(account, link)
            : passwordLinks.requireAuthorized(account, link);
    return valid
        .thenCompose(checked -> policy.requireAllowed(account))
        .thenCompose(allowed -> requireElsewhere(stored.recipient(), account))
        .thenCompose(verifier::holderOf)
        .thenApply(holder -> new Verified(account, stored, holder));
  }

  private CompletionStage<Optional<Pending>> pending(RecoveryState state) {
    return passwordLinks
        .unlessEnded(state.confirmation().map(RecoveryLink::link))
        .thenApply(
            link ->
                link.flatMap(any -> state.confirmation())
                    .map(found -> new Pending(found.recipient(), found.link().expires())));
  }

  /** A proposal survives the account's new password, since it often comes with an invitation. */
  private RecoveryLink newLink(
      LinkToken token, MailAddress recipient, Authority user, Authority issuer) {
    Instant now = clock.instant();
    return new RecoveryLink(
        recipient,
        new PasswordLink(
            token.digest(),
            token.account().address(),
            user.outlivingCredential(),
            issuer.untilNewPassword(),
            now,
            now.plus(isOwn(token.account(), issuer) ? LIFETIME : PROPOSAL_LIFETIME)));
  }

  private CompletionStage<MailAddress> requireElsewhere(MailAddress address, AccountId account) {
    return leadsTo
        .apply(address, account)
        .thenCompose(
            isOwn ->
                isOwn
                    ? CompletableFuture.failedStage(
                        new Refusal(
                            Refusal.Code.CANNOT,
                            "the recovery address must not lead to the account itself"))
                    : CompletableFuture.completedStage(address));
  }

  /**
   * In other domains this waits for the confirmation, so as not to reveal which addresses exist.
   */
  private CompletionStage<MailAddress> requireHolderInOwnDomain(
      MailAddress address, AccountId account) {
    return address.domain().equals(account.domain())
        ? verifier.holderOf(address).thenApply(holder -> address)
        : CompletableFuture.completedStage(address);
  }

  private static boolean isOwn(AccountId account, Authority issuer) {
    return issuer.account().equals(Optional.of(account));
  }

  /** A quoted local part could carry a sentence, and an address literal name any host. */
  private static MailAddress parse(String text) {
    return Optional.of(text.strip())
        .filter(typed -> typed.length() <= 254 && !typed.contains("\""))
        .filter(CharMatcher.javaIsoControl()::matchesNoneOf)
        .flatMap(SmtpPathSyntax::address)
        .filter(address -> AccountAddressValidator.isDomain(address.domain()))
        .filter(address -> !address.hasSourceRoute())
        .orElseThrow(
            () ->
                new Refusal(
                    Refusal.Code.CANNOT,
                    "the recovery address is not valid; expected one such as name@example.net"));
  }
}
