package dev.staffetta.account;

import dev.staffetta.account.auth.CredentialTags;
import dev.staffetta.account.auth.SessionRevoker;
import dev.staffetta.account.password.HashingQueue;
import dev.staffetta.account.password.ImportedHashes;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.account.password.PasswordVerifier;
import dev.staffetta.account.password.SaltedDigest;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.WebhookEvent;
import dev.staffetta.ports.AccountEvents;
import dev.staffetta.ports.DeclaredPasswords;
import dev.staffetta.ports.SecurityNotices;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * {@link DeclaredPasswords} over the account entities. An imported hash is replaced by a better one
 * at the next login, so its fingerprint is kept until the password is really changed. Thread-safe.
 */
public final class StoredDeclaredPasswords implements DeclaredPasswords {

  private static final AccountDataCodec<Optional<String>> FINGERPRINT =
      AccountDataCodec.optional(
          AccountDataTypes.DECLARED_PASSWORD, ByteString::utf8String, ByteString::fromString);

  private static final AccountDataCodec<List<String>> ENDED =
      AccountDataCodec.lines(AccountDataTypes.ENDED_PASSWORDS);

  /** What a file may still declare, although somebody has changed the password since. */
  private static final AccountDataCodec<List<String>> REPLACED =
      AccountDataCodec.lines(AccountDataTypes.REPLACED_PASSWORDS);

  /** Each costs a login to check. */
  private static final int MAX_HASHES = 16;

  /** Leaves room for the present password, and for those that have been ended before. */
  private static final int MAX_ENDED_HASHES = 2 * MAX_HASHES;

  /** Matches the weak hash schemes that have a salt. */
  private static final Pattern SALTED = Pattern.compile("(?i)\\{(SSHA|SMD5).*|(\\{[^}]*})?\\$.*");

  private final CredentialStore credentialStore;
  private final AccountDataStore accountData;
  private final PasswordVerifier passwordVerifier;
  private final SessionRevoker sessionRevoker;
  private final AccountEvents events;
  private final SecurityNotices notices;

  public StoredDeclaredPasswords(
      CredentialStore credentialStore,
      AccountDataStore accountData,
      PasswordVerifier passwordVerifier,
      SessionRevoker sessionRevoker,
      AccountEvents events,
      SecurityNotices notices) {
    this.credentialStore = credentialStore;
    this.accountData = accountData;
    this.passwordVerifier = passwordVerifier;
    this.sessionRevoker = sessionRevoker;
    this.events = events;
    this.notices = notices;
  }

  @Override
  public boolean isSupported(String hash) {
    return ImportedHashes.parse(hash).isPresent();
  }

  @Override
  public CompletionStage<Boolean> hasPassword(AccountId account, String password) {
    return credentialStore
        .of(account)
        .thenCompose(
            current ->
                passwordVerifier.verify(
                    account,
                    PasswordHash.parse(current.passwordHash()),
                    password,
                    HashingQueue.Requester.of(account)));
  }

  @Override
  public CompletionStage<Boolean> hasHash(AccountId account, String hash) {
    return accountData
        .read(account, FINGERPRINT)
        .thenCompose(
            fingerprint ->
                fingerprint.isPresent()
                    ? passwordVerifier.verifyFingerprint(account, parse(fingerprint.get()), hash)
                    : credentialStore
                        .of(account)
                        .thenApply(
                            current -> current.passwordHash().equals(parse(hash).toString())));
  }

  @Override
  public CompletionStage<Void> setHash(AccountId account, String hash) {
    return notices.around(
        account, SecurityNotices.Kind.PASSWORD_CHANGED, "", () -> replaceHash(account, hash));
  }

  private CompletionStage<Void> replaceHash(AccountId account, String hash) {
    return CompletableFuture.completedStage(hash)
        .thenApply(ImportedHashes::require)
        .thenCompose(parsed -> forget(account).thenApply(forgotten -> parsed))
        .thenCompose(
            parsed ->
                parsed instanceof SaltedDigest weak
                    ? passwordVerifier.wrap(account, weak)
                    : CompletableFuture.completedStage(parsed))
        .thenCompose(
            strong ->
                events.around(
                    WebhookEvent.Type.ACCOUNT_PASSWORD_CHANGED,
                    account,
                    () ->
                        credentialStore.change(
                            account,
                            replyTo ->
                                new AccountCommand.ChangePassword(
                                    strong.toString(),
                                    Optional.empty(),
                                    OptionalLong.empty(),
                                    true,
                                    replyTo))))
        .thenRun(
            () ->
                sessionRevoker.revoke(
                    account, CredentialTags.ofHolder(), LogoutReason.PASSWORD_CHANGED))
        .thenCompose(changed -> recordHash(account, hash));
  }

  /**
   * Stores a fingerprint of the declared hash. An unsalted weak hash gets a slow fingerprint,
   * because a fast one would allow equally fast password cracking.
   */
  @Override
  public CompletionStage<Void> recordHash(AccountId account, String hash) {
    boolean isGuessable = parse(hash) instanceof SaltedDigest && !SALTED.matcher(hash).matches();
    return (isGuessable
            ? passwordVerifier.hash(account, hash)
            : CompletableFuture.completedStage(PasswordHash.weak(hash)))
        .thenCompose(
            fingerprint ->
                accountData.update(
                    account, FINGERPRINT, old -> Optional.of(fingerprint.toString())));
  }

  @Override
  public CompletionStage<Boolean> wasEnded(AccountId account, String secret, boolean isHash) {
    return accountData
        .read(account, ENDED)
        .thenCompose(
            ended ->
                Stages.filter(
                    ended,
                    hash ->
                        isHash
                            ? passwordVerifier.verifyFingerprint(account, parse(hash), secret)
                            : passwordVerifier.verify(
                                account,
                                PasswordHash.parse(hash),
                                secret,
                                HashingQueue.Requester.of(account))))
        .thenApply(matches -> !matches.isEmpty());
  }

  /**
   * Keeps the present password, and those that administrators have set, from being declared again.
   */
  public CompletionStage<Void> rememberEnded(AccountId account) {
    if (!accountData.canStore(AccountDataTypes.ENDED_PASSWORDS)) {
      return Stages.done();
    }
    return Stages.flatMap(
            List.of(
                currentHashes(account),
                accountData.read(account, REPLACED),
                accountData.read(account, ENDED)),
            hashes -> hashes)
        .thenCompose(all -> store(account, ENDED, all));
  }

  /** Deletes the fingerprint. Must be called before the password is changed in any other way. */
  public CompletionStage<Void> forget(AccountId account) {
    return rememberReplaced(account)
        .thenCompose(kept -> accountData.update(account, FINGERPRINT, old -> Optional.empty()));
  }

  /** A user's own passwords are left out, or an intruder could push out the one that has leaked. */
  private CompletionStage<Void> rememberReplaced(AccountId account) {
    if (!accountData.canStore(AccountDataTypes.REPLACED_PASSWORDS)) {
      return Stages.done();
    }
    return credentialStore
        .of(account)
        .thenCompose(
            current ->
                accountData
                    .read(account, REPLACED)
                    .thenCompose(
                        earlier ->
                            earlier.isEmpty() || current.logins().isJustHandedOver()
                                ? currentHashes(account)
                                    .thenCompose(
                                        hashes ->
                                            store(
                                                account,
                                                REPLACED,
                                                Stream.concat(hashes.stream(), earlier.stream())
                                                    .toList()))
                                : Stages.done()));
  }

  /** The password's hash, made slow if it is a weak one, and its fingerprint. */
  private CompletionStage<List<String>> currentHashes(AccountId account) {
    return credentialStore
        .of(account)
        .thenApply(current -> PasswordHash.parse(current.passwordHash()).stream().toList())
        .thenCompose(
            found ->
                Stages.map(
                    found,
                    hash ->
                        hash instanceof SaltedDigest weak
                            ? passwordVerifier.wrap(account, weak).thenApply(Object::toString)
                            : CompletableFuture.completedStage(hash.toString())))
        .thenCombine(
            accountData.read(account, FINGERPRINT),
            (hashes, fingerprint) -> Stream.concat(hashes.stream(), fingerprint.stream()).toList());
  }

  /** A full disk must not prevent a new password. */
  private CompletionStage<Void> store(
      AccountId account, AccountDataCodec<List<String>> codec, List<String> hashes) {
    List<String> newest =
        hashes.stream()
            .distinct()
            .limit(codec.equals(ENDED) ? MAX_ENDED_HASHES : MAX_HASHES)
            .toList();
    return accountData
        .change(
            account,
            codec,
            old ->
                new Change<>(Optional.of(newest), Optional.empty(), true, /* isRevocation= */ true))
        .thenAccept(stored -> {});
  }

  private static PasswordHash parse(String hash) {
    return PasswordHash.parse(hash)
        .orElseThrow(
            () -> new Refusal(Refusal.Code.CANNOT, "the password hash has an unknown scheme"));
  }
}
