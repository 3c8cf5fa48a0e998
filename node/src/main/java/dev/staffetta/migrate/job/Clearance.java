package dev.staffetta.migrate.job;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.ports.Authorities.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Whether a migration may import an account now, and if not, why. */
enum Clearance {
  GRANTED(""),
  AUTHOR_ENDED("stopped because whoever set it up has lost access; delete it and start a new one"),
  ADDER_ENDED(
      "stopped because whoever added the account has lost access; add it again to continue"),
  SECURED("stopped because the account was secured; add it again to continue"),
  DOMAIN_SUSPENDED("paused while the domain is suspended"),
  ACCOUNT_SUSPENDED("paused while the account is suspended"),
  ADMINISTRATOR_SUSPENDED("paused while the administrator who started it is suspended");

  private final String reason;

  Clearance(String reason) {
    this.reason = reason;
  }

  static CompletionStage<Clearance> of(
      MigrationContext context, Migration migration, AccountId account, AccountStatus status) {
    String domain = account.domain();
    Authority user =
        status
            .basis()
            .map(AccountStatus.Basis::user)
            .orElse(Authority.ofAccount(account, Authority.NO_CREDENTIAL, Authority.NOT_STORED, 0));
    return Stages.all(
            List.of(
                check(context, migration.author(), domain),
                check(context, status.basis().map(AccountStatus.Basis::addedBy), domain),
                context.accounts().check(user)))
        .thenCombine(
            inSuspendedDomain(context, migration, account),
            (all, inSuspendedDomain) ->
                decide(all.get(0), all.get(1), all.get(2), inSuspendedDomain));
  }

  /** For the account's status. */
  String reason() {
    return reason;
  }

  /** Whether the import continues by itself later. */
  boolean isPause() {
    return this == DOMAIN_SUSPENDED || this == ACCOUNT_SUSPENDED || this == ADMINISTRATOR_SUSPENDED;
  }

  private static CompletionStage<Status> check(
      MigrationContext context, Optional<Authority> administrator, String domain) {
    return administrator
        .map(authority -> context.administrators().check(authority, domain))
        .orElse(CompletableFuture.completedStage(Status.VALID));
  }

  /**
   * The account's clearance if its domain is suspended, where every account's status is {@code
   * SUSPENDED}. An operator may fill a domain before its users are let in.
   */
  private static CompletionStage<Optional<Clearance>> inSuspendedDomain(
      MigrationContext context, Migration migration, AccountId account) {
    return context
        .suspensions()
        .ofDomain(account.domain())
        .thenCompose(
            suspension -> {
              if (suspension.isEmpty() || !migration.byOperator()) {
                return CompletableFuture.completedStage(suspension.map(any -> DOMAIN_SUSPENDED));
              }
              return context
                  .suspensions()
                  .suspendedAmong(List.of(account))
                  .thenApply(own -> Optional.of(own.isEmpty() ? GRANTED : ACCOUNT_SUSPENDED));
            });
  }

  private static Clearance decide(
      Status author, Status adder, Status user, Optional<Clearance> inSuspendedDomain) {
    if (author == Status.ENDED) {
      return AUTHOR_ENDED;
    } else if (user == Status.ENDED) {
      return SECURED;
    } else if (adder == Status.ENDED) {
      return ADDER_ENDED;
    }
    Clearance ofAccount =
        inSuspendedDomain.orElse(user == Status.SUSPENDED ? ACCOUNT_SUSPENDED : GRANTED);
    if (ofAccount != GRANTED) {
      return ofAccount;
    }
    return author == Status.VALID && adder == Status.VALID ? GRANTED : ADMINISTRATOR_SUSPENDED;
  }
}
