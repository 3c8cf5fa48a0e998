package dev.staffetta.account;

import dev.staffetta.account.HashingTurns.Standing;
import dev.staffetta.account.LoginCommand.ForgetElsewhere;
import dev.staffetta.account.LoginCommand.NoteElsewhere;
import dev.staffetta.account.Logins.Elsewhere;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passwords that an LDAP directory has accepted, as stored in the accounts. With them every node
 * knows who may log in while the directory is unavailable, even after a restart. Thread-safe.
 */
final class TakenPasswords {
  private static final Logger log = LoggerFactory.getLogger(TakenPasswords.class);

  /** So often it is written down that one was taken again; oftener where it counts for less. */
  private static final Duration RENEWED = Duration.ofDays(1);

  private final StoredLogins stored;
  private final PasswordVerifier passwords;
  private final Duration remember;
  private final InstantSource clock;

  /**
   * @param remember how long one counts after it was taken
   */
  TakenPasswords(
      StoredLogins stored, PasswordVerifier passwords, Duration remember, InstantSource clock) {
    this.stored = stored;
    this.passwords = passwords;
    this.remember = remember;
    this.clock = clock;
  }

  /** Whether this one was taken of late. Takes as long where nothing is known. */
  CompletionStage<Boolean> has(
      AccountId account, Optional<Logins> logins, String password, Standing standing) {
    Instant since = clock.instant().minus(remember);
    return is(
        account,
        logins.flatMap(Logins::elsewhere).filter(known -> known.taken().isAfter(since)),
        password,
        standing);
  }

  private CompletionStage<Boolean> is(
      AccountId account, Optional<Elsewhere> known, String password, Standing standing) {
    return passwords.verify(
        account, known.flatMap(all -> PasswordHash.parse(all.passwordHash())), password, standing);
  }

  /** Whether it is time to write down that one was taken. */
  boolean isOutdated(Logins logins) {
    Duration half = remember.dividedBy(2);
    Instant since = clock.instant().minus(half.compareTo(RENEWED) < 0 ? half : RENEWED);
    return logins
        .elsewhere()
        .filter(known -> remember.isZero() || known.taken().isAfter(since))
        .isEmpty();
  }

  /**
   * The directory has taken it. Fails only if the account cannot be marked as the directory's:
   * without the mark, its app passwords would outlive the user's entry.
   */
  CompletionStage<Void> keep(AccountId account, Logins logins, String password, Standing standing) {
    Optional<Elsewhere> before = logins.elsewhere();
    if (remember.isZero()) {
      return before.isPresent()
          ? CompletableFuture.completedStage(null)
          : stored
              .change(account, replyTo -> new NoteElsewhere(Elsewhere.NO_PASSWORD, replyTo))
              .thenAccept(done -> {});
    }
    return (before.isPresent()
            ? is(account, before, password, standing)
            : CompletableFuture.completedStage(false))
        .thenCompose(
            isSame ->
                isSame
                    ? CompletableFuture.completedStage(before.orElseThrow().passwordHash())
                    : passwords.hash(password).thenApply(PasswordHash::toString))
        .thenCompose(
            hash ->
                stored.change(
                    account,
                    replyTo -> new NoteElsewhere(new Elsewhere(hash, clock.instant()), replyTo)))
        .handle(
            (done, failure) -> {
              if (failure != null && before.isEmpty()) {
                throw Refusal.of(failure);
              } else if (failure != null) {
                log.debug("{} does not remember what the directory took", account, failure);
              }
              return null;
            });
  }

  /** The directory takes it no more; whether it did before. */
  CompletionStage<Boolean> drop(
      AccountId account, Optional<Logins> logins, String password, Standing standing) {
    Optional<Elsewhere> before = logins.flatMap(Logins::elsewhere);
    return is(account, before, password, standing)
        .thenCompose(
            wasTaken ->
                wasTaken
                    ? stored
                        .change(
                            account,
                            replyTo ->
                                new ForgetElsewhere(before.orElseThrow().passwordHash(), replyTo))
                        .thenApply(done -> true)
                    : CompletableFuture.completedStage(false));
  }
}
