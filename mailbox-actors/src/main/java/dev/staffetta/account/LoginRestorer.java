package dev.staffetta.account;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.account.passkey.PasskeyIndex;
import dev.staffetta.account.proto.AccountProto;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** Gives a recreated account its app passwords, TOTP, passkeys and LDAP state back. Thread-safe. */
public record LoginRestorer(
    EntitySharding shards,
    RollingUpgradeGate upgrade,
    PasskeyIndex passkeyIndex,
    CredentialStore credentials) {
  /** Whether all nodes support restoring credentials. */
  public boolean isAvailable() {
    return upgrade.isOpen(Feature.LOGIN_RESTORE);
  }

  /**
   * The account's password hash; empty for an account that is listed, but whose creation or removal
   * was interrupted.
   */
  public CompletionStage<Optional<String>> passwordHash(AccountId account) {
    return shards
        .<AccountCommand, String>ask(
            shards.entity(Account.TYPE, account.key()), AccountCommand.GetPasswordHash::new)
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              if (Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
                throw Refusal.of(failure);
              }
              return Optional.empty();
            });
  }

  /** Adds {@link SavedAccount#credentials} to an account that has none. Idempotent. */
  public CompletionStage<Done> restore(AccountId account, ByteString saved) {
    try {
      LoginState logins = LoginStateCodec.logins(AccountProto.Logins.parseFrom(saved));
      Optional<String> userHandle = logins.passkeys().map(PasskeyEnrollment::userHandle);
      return upgrade.orRefuse(
          userHandle.isPresent() ? Feature.SIGN_IN_SECURITY : Feature.LOGIN_RESTORE,
          () ->
              userHandle
                  .map(handle -> passkeyIndex.repair(handle, account, credentials))
                  .orElseGet(Stages::done)
                  .thenCompose(
                      indexed ->
                          shards.<AccountCommand, Done>ask(
                              shards.entity(Account.TYPE, account.key()),
                              replyTo -> new LoginCommand.RestoreCredentials(logins, replyTo))));
    } catch (InvalidProtocolBufferException e) {
      return CompletableFuture.failedStage(
          new IllegalArgumentException("these are not saved credentials", e));
    }
  }
}
