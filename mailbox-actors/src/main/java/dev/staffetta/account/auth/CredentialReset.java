package dev.staffetta.account.auth;

import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.Credentials;
import dev.staffetta.account.LoginCommand;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.Directory;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import java.util.concurrent.CompletionStage;

/** Replaces or revokes all credentials of a compromised account, and ends its sessions. */
public record CredentialReset(
    Directory directory,
    CredentialStore credentials,
    AppPasswords appPasswords,
    SessionRevoker sessions,
    RollingUpgradeGate upgrade) {

  /** What the account had before the reset. */
  public record Result(int appPasswords, boolean isLdapAccount, boolean hasTwoFactorAuth) {}

  /**
   * Safe to repeat. App passwords go when no session is left that could create one, and the epoch
   * is raised last, when no credential is left that could log in to it.
   */
  public CompletionStage<Result> reset(AccountId account, String password) {
    return credentials
        .of(account)
        .thenApply(Credentials::logins)
        .thenCompose(
            before ->
                directory
                    .setPassword(account, password)
                    .thenRun(() -> sessions.revoke(account, LogoutReason.PASSWORD_CHANGED))
                    .thenCompose(revoked -> appPasswords.removeAll(account))
                    .thenCompose(removed -> raiseEpoch(account))
                    .thenApply(
                        raised ->
                            new Result(
                                before.appPasswords().size(),
                                before.elsewhere().isPresent(),
                                before.requiresSecondFactor())));
  }

  private CompletionStage<Void> raiseEpoch(AccountId account) {
    if (!upgrade.isOpen(Feature.AUTHORITY)) {
      return Stages.done();
    }
    return credentials
        .change(account, LoginCommand.RaiseSecurityEpoch::new)
        .thenCompose(raised -> sessions.revokeAndWait(account, LogoutReason.REVOKED));
  }
}
