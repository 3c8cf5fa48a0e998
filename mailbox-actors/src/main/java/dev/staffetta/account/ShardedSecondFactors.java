package dev.staffetta.account;

import dev.staffetta.account.LoginCommand.ConfirmSecondFactor;
import dev.staffetta.account.LoginCommand.EnrolSecondFactor;
import dev.staffetta.account.LoginCommand.ForgetSecondFactor;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.SecondFactors;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** {@link SecondFactors} over the {@link Account} entities. */
public final class ShardedSecondFactors implements SecondFactors {
  private static final int RECOVERY_CODES = 10;

  /** 73 bits. */
  private static final int GROUPS = 4;

  private final StoredLogins stored;
  private final Revocations revocations;

  public ShardedSecondFactors(StoredLogins stored, Revocations revocations) {
    this.stored = stored;
    this.revocations = revocations;
  }

  @Override
  public CompletionStage<Boolean> isOn(AccountId account) {
    return stored.of(account).thenApply(known -> known.logins().wantsCode());
  }

  @Override
  public CompletionStage<Enrolment> enrol(AccountId account) {
    String secret = Totp.secret();
    return stored
        .change(account, replyTo -> new EnrolSecondFactor(secret, replyTo))
        .thenApply(done -> new Enrolment(secret, Totp.uri(account, secret)));
  }

  @Override
  public CompletionStage<List<String>> confirm(
      AccountId account, String code, Optional<String> keptSession) {
    List<String> recovery =
        Stream.generate(() -> RandomSecret.letters(GROUPS)).limit(RECOVERY_CODES).toList();
    List<String> digests = recovery.stream().map(RandomSecret::digestOfLetters).toList();
    return stored
        .change(
            account,
            replyTo -> new ConfirmSecondFactor(code.strip(), digests, keptSession, replyTo))
        .thenApply(
            done -> {
              // The session that is kept resumes by its token.
              revocations.revoke(account, LoginMeans.ofOwnPassword());
              return recovery;
            });
  }

  @Override
  public CompletionStage<Void> turnOff(AccountId account) {
    return stored.change(account, ForgetSecondFactor::new).thenAccept(done -> {});
  }
}
