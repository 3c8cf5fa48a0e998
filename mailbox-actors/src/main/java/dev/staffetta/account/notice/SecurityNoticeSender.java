package dev.staffetta.account.notice;

import dev.staffetta.account.recovery.NoticeMailer;
import dev.staffetta.account.recovery.RecoveryAddressVerifier;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.notice.AccountLanguages;
import dev.staffetta.notice.MailTexts;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the stored notices. It runs on the leader of the account's partition, and again after a
 * crash; mailboxes and relay queues recognize a notice that they already have.
 */
public record SecurityNoticeSender(
    AccountDataStore data,
    Directory directory,
    RecoveryAddressVerifier verifier,
    AccountLanguages languages,
    NoticeMailer mailer,
    Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(SecurityNoticeSender.class);

  /** How long a copy is retried after temporary errors. */
  private static final Duration COPY_DEADLINE = Duration.ofHours(2);

  /** Sends notices from now on. */
  public void start() {
    data.onDue(AccountDataTypes.SECURITY_NOTICES, this::sendDue);
  }

  CompletionStage<Void> sendDue(AccountId key) {
    Instant now = clock.instant();
    return data.read(key, SecurityNoticeLog.CODEC)
        .thenApply(
            stored ->
                Stream.concat(stored.due(now).stream(), stored.deferredCopies().stream()).toList())
        .thenCompose(
            due -> send(key, due, now).thenCompose(deferred -> markSent(key, due, deferred, now)));
  }

  /** Returns the notices whose copy is to be retried. */
  private CompletionStage<List<SecurityNotice>> send(
      AccountId key, List<SecurityNotice> due, Instant now) {
    return due.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : directory
            .withCurrentAddress(key)
            .thenCompose(
                account ->
                    languages
                        .of(account)
                        .thenCompose(
                            language ->
                                send(account, due, MailTexts.of("security", language), now)));
  }

  /** The INBOX gets all its notices first, so that a failing recovery address holds up none. */
  private CompletionStage<List<SecurityNotice>> send(
      AccountId account, List<SecurityNotice> due, MailTexts texts, Instant now) {
    List<SecurityNotice> deferred = new ArrayList<>();
    return Stages.each(
            due.stream().filter(SecurityNotice::isForInbox).toList(),
            notice ->
                unlessRefused(
                    account, mailer.appendToInbox(account, notice.forInbox(account, texts)), true))
        .thenCompose(
            appended ->
                Stages.each(
                    due,
                    notice ->
                        unlessRefused(
                                account,
                                sendCopy(account, notice, texts),
                                notice.time().plus(COPY_DEADLINE).isAfter(now))
                            .handle((sent, failure) -> failure != null && deferred.add(notice))))
        .thenApply(
            done -> {
              log.info(
                  "Security notices sent to {}: {}; copies deferred: {}",
                  account,
                  due.stream().map(SecurityNotice::kind).toList(),
                  deferred.size());
              return deferred;
            });
  }

  /** Somebody who has left must not learn what becomes of their account. */
  private CompletionStage<Void> sendCopy(
      AccountId account, SecurityNotice notice, MailTexts texts) {
    return Stages.each(
        notice.recoveryAddress().stream().toList(),
        to ->
            directory
                .isSuspended(account)
                .thenCombine(
                    verifier.isValidButForHandover(account, to),
                    (isSuspended, isValid) -> isValid && !isSuspended)
                .thenCompose(
                    isAllowed ->
                        isAllowed
                            ? mailer.send(
                                to.address(),
                                notice.forRecoveryAddress(account, to.address(), texts))
                            : Stages.done()));
  }

  private CompletionStage<Void> markSent(
      AccountId key, List<SecurityNotice> sent, List<SecurityNotice> deferred, Instant now) {
    return data.change(
            key,
            SecurityNoticeLog.CODEC,
            stored -> {
              // The account may have been removed meanwhile, with its notices.
              SecurityNoticeLog next =
                  stored.notices().isEmpty() ? stored : stored.afterSending(sent, deferred, now);
              Optional<Instant> due = next.nextDue(now).map(time -> time.isAfter(now) ? time : now);
              return new Change<>(Optional.of(next), due, true, /* isRevocation= */ true);
            })
        .thenAccept(written -> {});
  }

  /** Fails only if a retry may succeed. */
  private static CompletionStage<Void> unlessRefused(
      AccountId account, CompletionStage<Void> sent, boolean mayRetry) {
    return sent.exceptionallyCompose(
        failure -> {
          Refusal refusal = Refusal.of(failure);
          if (mayRetry && refusal.code() == Refusal.Code.UNAVAILABLE) {
            return CompletableFuture.failedStage(refusal);
          }
          log.warn("Cannot send a security notice for {}: {}", account, refusal.getMessage());
          return Stages.done();
        });
  }
}
