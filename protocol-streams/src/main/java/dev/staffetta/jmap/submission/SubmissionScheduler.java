package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.mail.JmapMailIds;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Language;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Authorities;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.smtp.submission.DirectSubmission;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends emails, immediately or at their scheduled time. Pending submissions are stored with that
 * time, and the node that then leads the account's partition sends them. Each has its own id, which
 * prevents duplicate delivery to recipients that were reached before a crash.
 */
public final class SubmissionScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(SubmissionScheduler.class);

  /**
   * Unreferenced content is kept for an hour, so the content of a pending submission is renewed
   * well before that.
   */
  private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(30);

  /** Short enough that a failover hardly delays a message. */
  private static final Duration EARLY_RETRY_INTERVAL = Duration.ofSeconds(2);

  /** For a message that is more than this overdue, as in an outage or at a sending limit. */
  private static final Duration LATE_RETRY_INTERVAL = Duration.ofMinutes(1);

  /** A run begins retries for only this long, because the account's new mail waits for it. */
  private static final Duration RETRY_BUDGET = Duration.ofSeconds(5);

  /** Less than the week for which mailboxes recognize a repeated delivery. */
  private static final Duration MAX_DEFERRAL = Duration.ofDays(5);

  /** Stored until it is sent: how many recipients were counted against the sending limits. */
  static final String COUNTED_RECIPIENTS = "countedRecipients";

  /** Stored while a submission is being sent: the node that made the first attempt. */
  static final String SENDING_HOST = "sendingHost";

  /** Stored while a submission that was accepted before is sent again. */
  static final String IS_REPEATED = "isRepeated";

  /** Stored until a scheduled submission is sent: who scheduled it. Clients never see it. */
  static final String AUTHORITY = "authority";

  private final JmapPorts ports;
  private final SubmissionBounceSender bounces;
  private final Clock clock;

  /** A renewal can rewrite each message, which is too much for every retry. */
  private final Cache<AccountId, Boolean> recentlyRenewed =
      CacheBuilder.newBuilder().expireAfterWrite(RENEWAL_INTERVAL.dividedBy(2)).build();

  /**
   * The submissions that a run should send.
   *
   * @param retries those whose earlier attempt has failed or crashed
   */
  private record Due(List<ObjectNode> firstAttempts, List<ObjectNode> retries) {}

  private SubmissionScheduler(
      JmapPorts ports, Function<AccountId, CompletionStage<Language>> languages, Clock clock) {
    this.bounces = new SubmissionBounceSender(ports, languages, clock);
    this.ports = ports;
    this.clock = clock;
  }

  /** Starts sending due submissions on this node. */
  public static void start(
      JmapPorts ports, Function<AccountId, CompletionStage<Language>> languages, Clock clock) {
    SubmissionScheduler scheduler = new SubmissionScheduler(ports, languages, clock);
    ports
        .accountData()
        .onDue(
            AccountDataTypes.SUBMISSIONS,
            account ->
                ports.directory().withCurrentAddress(account).thenCompose(scheduler::processDue));
  }

  /**
   * When to check a pending submission again, by the wall clock.
   *
   * @param now without the clock's lead, like {@code sendAt}
   */
  static Instant nextCheckTime(JmapPorts ports, AccountId account, Instant sendAt, Instant now) {
    // Every timer sets a successor. Rounding merges an account's timers into at most two, and keeps
    // the successor well after the running one. The offset spreads the accounts over time.
    long latest = now.plus(RENEWAL_INTERVAL).getEpochSecond();
    long step = RENEWAL_INTERVAL.toSeconds() / 2;
    Instant renewal =
        Instant.ofEpochSecond(latest - Math.floorMod(latest + account.key().hashCode(), step));
    return (sendAt.isBefore(renewal) ? sendAt : renewal).plus(ports.accountData().clockLead());
  }

  /** Sends a submission immediately. */
  static CompletionStage<Void> send(JmapPorts ports, AccountId account, ObjectNode submission) {
    return send(ports, account, submission, new AtomicInteger());
  }

  private static CompletionStage<Void> send(
      JmapPorts ports, AccountId account, ObjectNode submission, AtomicInteger counted) {
    ContentId mail = JmapMailIds.parseEmailId(submission.path("emailId").asText()).orElseThrow();

    return ports
        .contents()
        .summaries(account, List.of(mail))
        .thenCompose(
            summaries -> {
              long size = summaries.get(0).size();
              return TeamSubmission.submitter(ports, submission)
                  .thenApply(
                      submitter ->
                          // Quotas were checked when it was scheduled. A mailbox that has filled up
                          // since,
                          // perhaps with an earlier attempt of this message, must not stop the
                          // other copies.
                          submission.has(SENDING_HOST)
                              ? submitter
                                  .ignoringQuotas()
                                  .at(submission.get(SENDING_HOST).asText(), sendAt(submission))
                              : submitter)
                  .thenCompose(
                      submitter ->
                          submitter.submit(
                              account,
                              idOf(submission),
                              senderOf(submission),
                              recipientsOf(submission),
                              size,
                              ports.contents().read(account, mail, 0, size),
                              counted));
            });
  }

  private static MailAddress senderOf(ObjectNode submission) {
    return address(submission.at("/envelope/mailFrom/email").asText());
  }

  private static List<MailAddress> recipientsOf(ObjectNode submission) {
    return Streams.stream(submission.at("/envelope/rcptTo"))
        .map(each -> address(each.path("email").asText()))
        .toList();
  }

  static MailAddress address(String text) {
    return DirectSubmission.address(text)
        .orElseThrow(() -> new IllegalStateException("invalid stored address: " + text));
  }

  /** The delivery id, which follows the {@code S} in the submission's id. */
  static ContentId idOf(ObjectNode submission) {
    String hex = submission.path("id").asText().substring(1);
    return new ContentId(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }

  /** Sends an account's due submissions and renews those that are left. */
  private CompletionStage<Void> processDue(AccountId account) {
    return ports
        .accountData()
        .read(account, SubmissionLog.CODEC)
        .thenCompose(log -> admitDue(account, log))
        .thenCompose(admitted -> claimDue(account, admitted))
        .thenCompose(
            due ->
                Stages.each(due.firstAttempts(), submission -> send(account, submission))
                    .thenCompose(sent -> retry(account, due.retries())))
        .thenCompose(sent -> renew(account));
  }

  /** The ids of the due submissions that the sending limits allow. The others stay pending. */
  private CompletionStage<Set<String>> admitDue(AccountId account, SubmissionLog log) {
    Set<String> admitted = ConcurrentHashMap.newKeySet();
    return Stages.each(
            log.unsent().stream()
                .filter(each -> SubmissionLog.isPending(each) && isDue(each))
                .toList(),
            submission ->
                isOverLimit(account, submission)
                    .thenAccept(
                        isOver -> {
                          if (!isOver) {
                            admitted.add(submission.path("id").asText());
                          }
                        }))
        .thenApply(checked -> admitted);
  }

  /** Counts the recipients. Any other failure is left to the attempt, which checks them again. */
  private CompletionStage<Boolean> isOverLimit(AccountId account, ObjectNode submission) {
    List<MailAddress> recipients = recipientsOf(submission);
    AtomicInteger counted = new AtomicInteger(countedRecipients(submission));
    if (counted.get() == recipients.size() || hasExpired(submission)) {
      return CompletableFuture.completedStage(false);
    }
    return TeamSubmission.submitter(ports, submission)
        .thenCompose(
            submitter -> submitter.check(account, senderOf(submission), recipients, 0, counted))
        .handle(
            (checked, failure) ->
                failure != null
                    && permanentFailure(failure).isEmpty()
                    && Refusal.of(failure).code() == Refusal.Code.LIMIT)
        .thenCompose(
            isOver ->
                recordCount(account, submission, counted.get()).thenApply(recorded -> isOver));
  }

  private boolean isDue(ObjectNode submission) {
    return !sendAt(submission).isAfter(now());
  }

  /** Begins at a random one, so that one that is always slow does not use up every budget. */
  private CompletionStage<Void> retry(AccountId account, List<ObjectNode> submissions) {
    List<ObjectNode> rotated = new ArrayList<>(submissions);
    Collections.rotate(rotated, ThreadLocalRandom.current().nextInt());
    Instant end = clock.instant().plus(RETRY_BUDGET);
    return Stages.each(
        rotated,
        submission -> clock.instant().isBefore(end) ? send(account, submission) : Stages.done());
  }

  /** Marks due submissions as final, so that they can no longer be cancelled. */
  private CompletionStage<Due> claimDue(AccountId account, Set<String> admitted) {
    return ports
        .accountData()
        .change(
            account,
            SubmissionLog.CODEC,
            log -> {
              List<ObjectNode> due = new ArrayList<>();
              List<ObjectNode> retries = new ArrayList<>();
              for (ObjectNode submission : log.all().values()) {
                if (SubmissionLog.isPending(submission)
                    && admitted.contains(submission.path("id").asText())) {
                  ObjectNode taken = submission.deepCopy().put("undoStatus", "final");
                  taken.put(SENDING_HOST, ports.submission().hostName());
                  log.put(taken.put("isSending", true));
                  due.add(taken);
                } else if (submission.path("isSending").asBoolean()) {
                  retries.add(submission);
                }
              }
              Due all = new Due(due, retries);
              return due.isEmpty() && retries.isEmpty() ? Change.none(all) : Change.to(log, all);
            });
  }

  /** The time minus the clock's lead, so that a clock that has jumped ahead sends nothing early. */
  private Instant now() {
    return clock.instant().minus(ports.accountData().clockLead());
  }

  private static Instant sendAt(ObjectNode submission) {
    return Instant.parse(submission.path("sendAt").asText());
  }

  private CompletionStage<Void> send(AccountId account, ObjectNode submission) {
    AtomicInteger counted = new AtomicInteger(countedRecipients(submission));
    return requireAuthority(submission)
        .thenCompose(valid -> send(ports, account, submission, counted))
        .handle(
            (sent, failure) -> {
              if (failure == null) {
                return TeamSubmission.fileCopy(ports, account, submission, false)
                    .thenCompose(filed -> recordResult(account, submission, "250 2.0.0 accepted"));
              }
              Optional<String> reason =
                  permanentFailure(failure).or(() -> expiry(submission, failure));
              Function<Throwable, CompletionStage<Void>> retryLater =
                  cause ->
                      recordCount(account, submission, counted.get())
                          .thenCompose(recorded -> defer(submission, cause));
              return reason.isEmpty()
                  ? retryLater.apply(failure)
                  : giveUp(account, submission, reason.get()).exceptionallyCompose(retryLater);
            })
        .thenCompose(done -> done);
  }

  /** Tells the author, and ends the submission. Fails if a later bounce may still reach them. */
  private CompletionStage<Void> giveUp(AccountId account, ObjectNode submission, String reason) {
    LOG.info("cannot send submission {} of {}: {}", submission.path("id"), account, reason);
    return (submission.has(IS_REPEATED) ? Stages.done() : bounces.send(account, submission, reason))
        .exceptionallyCompose(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              if (refusal.code() == Refusal.Code.UNAVAILABLE
                  || (refusal.code() == Refusal.Code.OVERQUOTA && !hasExpired(submission))) {
                return CompletableFuture.failedStage(failure);
              }
              LOG.warn(
                  "{} has refused the bounce of its submission {}: {}",
                  account,
                  submission.path("id"),
                  refusal.code());
              return Stages.done();
            })
        .thenCompose(bounced -> recordResult(account, submission, "550 5.0.0 " + reason));
  }

  private static int countedRecipients(ObjectNode submission) {
    return submission.has(IS_REPEATED)
        ? submission.at("/envelope/rcptTo").size()
        : submission.path(COUNTED_RECIPIENTS).asInt();
  }

  private CompletionStage<Void> recordCount(AccountId account, ObjectNode submission, int count) {
    if (count == countedRecipients(submission)) {
      return Stages.done();
    }
    return ports
        .accountData()
        .update(
            account,
            SubmissionLog.CODEC,
            log -> {
              log.find(submission.path("id").asText())
                  .filter(
                      stored -> SubmissionLog.isUnsent(stored) && countedRecipients(stored) < count)
                  .ifPresent(stored -> stored.put(COUNTED_RECIPIENTS, count));
              return log;
            });
  }

  /**
   * A refusal leaves the submission to the next check, so that the account's other mail is sent.
   * Any other failure fails the task, which an operator then sees.
   */
  private static CompletionStage<Void> defer(ObjectNode submission, Throwable failure) {
    if (Throwables.getCausalChain(failure).stream().noneMatch(Refusal.class::isInstance)) {
      return CompletableFuture.failedStage(failure);
    }
    LOG.info(
        "submission {} is deferred: {}", submission.path("id"), Refusal.of(failure).getMessage());
    return Stages.done();
  }

  /** Submission itself refuses a suspended sender. An earlier release stored no authority. */
  private CompletionStage<Void> requireAuthority(ObjectNode submission) {
    if (!submission.has(AUTHORITY)) {
      return Stages.done();
    }
    return ports
        .accounts()
        .authorities()
        .check(Authority.fromJson(submission.get(AUTHORITY)))
        .thenAccept(
            status -> {
              if (status == Authorities.Status.ENDED) {
                throw new AuthorityEndedException();
              }
            });
  }

  /** The reason if the failure is permanent; empty if it is temporary. */
  private static Optional<String> permanentFailure(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof DirectSubmission.SubmissionRejectedException
          || t instanceof AuthorityEndedException) {
        return Optional.of(t.getMessage());
      }
    }
    Refusal refusal = Refusal.of(failure);
    return refusal.code() == Refusal.Code.NONEXISTENT
        ? Optional.of("the email no longer exists")
        : Optional.empty();
  }

  /** The reason for giving up, once a submission has been deferred for too long. */
  private Optional<String> expiry(ObjectNode submission, Throwable failure) {
    return hasExpired(submission)
        ? Optional.of(
            "not sent within %d days: %s"
                .formatted(MAX_DEFERRAL.toDays(), Refusal.of(failure).getMessage()))
        : Optional.empty();
  }

  private boolean hasExpired(ObjectNode submission) {
    return sendAt(submission).plus(MAX_DEFERRAL).isBefore(now());
  }

  private CompletionStage<Void> recordResult(
      AccountId account, ObjectNode submission, String reply) {
    return ports
        .accountData()
        .update(
            account,
            SubmissionLog.CODEC,
            log -> {
              log.find(submission.path("id").asText())
                  .ifPresent(
                      stored -> {
                        ObjectNode sent = stored.deepCopy();
                        sent.remove(
                            List.of(
                                "isSending",
                                SENDING_HOST,
                                AUTHORITY,
                                IS_REPEATED,
                                COUNTED_RECIPIENTS));
                        if (!stored.has(IS_REPEATED)) {
                          sent.set("deliveryStatus", deliveryStatus(sent, reply));
                        }
                        log.put(sent);
                      });
              return log;
            });
  }

  /** The {@code deliveryStatus} of each recipient, as far as this server knows it. */
  static ObjectNode deliveryStatus(ObjectNode submission, String reply) {
    ObjectNode status = JmapJson.object();
    submission
        .path("envelope")
        .path("rcptTo")
        .forEach(
            each ->
                status
                    .putObject(each.path("email").asText())
                    .put("smtpReply", reply)
                    .put("delivered", reply.startsWith("2") ? "queued" : "no")
                    .put("displayed", "unknown"));
    return status;
  }

  /**
   * Renews the content of unsent submissions, whose emails may have been deleted, and schedules the
   * next check.
   */
  private CompletionStage<Void> renew(AccountId account) {
    return ports
        .accountData()
        .read(account, SubmissionLog.CODEC)
        .thenApply(SubmissionLog::unsent)
        .thenCompose(
            unsent ->
                unsent.isEmpty()
                    ? Stages.done()
                    : renewContents(account, unsent)
                        .thenCompose(renewed -> setTimer(account, unsent)));
  }

  private CompletionStage<Void> renewContents(AccountId account, List<ObjectNode> unsent) {
    boolean isRetrying =
        unsent.stream().anyMatch(each -> !SubmissionLog.isPending(each) || isDue(each));
    return isRetrying && recentlyRenewed.getIfPresent(account) != null
        ? Stages.done()
        : Stages.map(
                unsent,
                submission -> renewContent(ports, account, submission).thenApply(done -> true))
            .thenRun(() -> recentlyRenewed.put(account, true));
  }

  private CompletionStage<Void> setTimer(AccountId account, List<ObjectNode> unsent) {
    Optional<Instant> next =
        unsent.stream()
            .map(
                submission ->
                    SubmissionLog.isPending(submission) && !isDue(submission)
                        ? nextCheckTime(ports, account, sendAt(submission), now())
                        : retryTime(submission))
            .min(Comparator.naturalOrder());
    return ports
        .accountData()
        .change(
            account,
            SubmissionLog.CODEC,
            log -> new Change<SubmissionLog, Void>(Optional.empty(), next, null));
  }

  /** A multiple of the interval, so that all of an account's timers merge into one. */
  private Instant retryTime(ObjectNode submission) {
    boolean isLate = sendAt(submission).plus(LATE_RETRY_INTERVAL).isBefore(now());
    long seconds = (isLate ? LATE_RETRY_INTERVAL : EARLY_RETRY_INTERVAL).toSeconds();
    return Instant.ofEpochSecond((clock.instant().getEpochSecond() / seconds + 1) * seconds);
  }

  /** Keeps an email's content for another hour. */
  static CompletionStage<Void> renewContent(
      JmapPorts ports, AccountId account, ObjectNode submission) {
    ContentId mail = JmapMailIds.parseEmailId(submission.path("emailId").asText()).orElseThrow();
    return ports
        .contents()
        .summaries(account, List.of(mail))
        .thenCompose(
            summaries ->
                ports
                    .contents()
                    .keep(
                        account, new StoredMessageAdapter(ports, account, mail, summaries.get(0))));
  }

  private static final class AuthorityEndedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    AuthorityEndedException() {
      super("the account that scheduled the message has since been secured or removed");
    }
  }
}
