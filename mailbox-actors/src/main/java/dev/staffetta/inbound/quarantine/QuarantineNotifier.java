package dev.staffetta.inbound.quarantine;

import static dev.staffetta.inbound.quarantine.QuarantineTables.NOTICES;

import com.google.common.collect.Lists;
import dev.staffetta.account.recovery.NoticeMailer;
import dev.staffetta.async.Stages;
import dev.staffetta.inbound.quarantine.QuarantineTables.NoticeId;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Language;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.notice.AccountLanguages;
import dev.staffetta.ports.Directory;
import dev.staffetta.report.SystemNotice;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.DueQueue;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.table.Due;
import dev.staffetta.store.table.Tables;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells recipients of their quarantined mail, and reminds administrators to review it. A notice is
 * ordinary mail, so it follows forwards and filters. It stays due until it is sent. Thread-safe.
 */
public final class QuarantineNotifier {
  private static final Logger log = LoggerFactory.getLogger(QuarantineNotifier.class);

  /** The audience that stands in for recipients without an account. */
  private static final String POSTMASTER = "postmaster";

  private static final String ADMINISTRATORS = "administrators";
  private static final ContentId NO_ENTRY = new ContentId(0, 0);
  private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(5);
  private static final Duration REMINDER_PERIOD = Duration.ofDays(7);
  private static final int UNSTORED_RETRIES = 60;
  private static final int BATCH_SIZE = 100;

  private final Store store;
  private final Tables tables;
  private final DueQueue due;
  private final Directory directory;
  private final AccountLanguages languages;
  private final Supplier<NoticeMailer> mailer;
  private final RollingUpgradeGate gate;
  private volatile Function<String, CompletionStage<List<AccountId>>> administrators =
      domain -> CompletableFuture.completedStage(List.of());

  public QuarantineNotifier(
      Store store,
      Directory directory,
      AccountLanguages languages,
      Supplier<NoticeMailer> mailer,
      RollingUpgradeGate gate) {
    this.store = store;
    this.tables = new Tables(store);
    this.due =
        new DueQueue(store, DueIndex.QUARANTINE_NOTICE, store.clock().earliest(), BATCH_SIZE);
    this.directory = directory;
    this.languages = languages;
    this.mailer = mailer;
    this.gate = gate;
  }

  /** Sets the lookup of the accounts that administer a domain. */
  public void setAdministrators(Function<String, CompletionStage<List<AccountId>>> administrators) {
    this.administrators = administrators;
  }

  /**
   * Tries the notices of a new entry. Never fails, since a sender who retried would add another.
   */
  public CompletionStage<?> notifyRecipients(QuarantineEntry entry) {
    return Stages.mapInBatches(
        recipientNotices(entry),
        notice ->
            (isDurable()
                    ? send(entry, notice.subject().audience())
                        .thenCompose(sent -> tables.transaction().delete(NOTICES, notice).commit())
                    : sendAndRetry(entry, notice.subject().audience(), UNSTORED_RETRIES))
                .exceptionally(
                    failure -> {
                      log.warn(
                          "Cannot send a notice of quarantined message {} now: {}",
                          entry.id(),
                          Stages.cause(failure).toString());
                      return null;
                    }));
  }

  /**
   * What is to be stored with a new entry. Entries that expire in the same period share a reminder,
   * which comes a period before that one begins.
   */
  List<Due<NoticeId>> noticesOf(QuarantineEntry entry) {
    long retention = Duration.between(entry.received(), entry.expires()).toMillis();
    long period = Math.max(1, Math.min(REMINDER_PERIOD.toMillis(), retention / 4));
    Instant time = Instant.ofEpochMilli((entry.expires().toEpochMilli() / period - 1) * period);
    return isDurable()
        ? Stream.concat(
                recipientNotices(entry).stream(),
                Stream.of(new Due<>(time, reminder(entry.domain()))))
            .toList()
        : List.of();
  }

  /** Has a domain's administrators reminded at the next midnight. */
  CompletionStage<Void> remindSoon(String domain) {
    Instant midnight =
        store.clock().latest().instant().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
    return isDurable()
        ? tables.transaction().markDue(NOTICES, midnight, reminder(domain)).commit()
        : Stages.done();
  }

  boolean mayHaveWork(int partition) {
    return due.mayHaveWork(partition);
  }

  /** Sends a partition's due notices, and postpones those that fail. */
  CompletionStage<Void> sendDue(int partition) {
    return due.drain(
        partition,
        batch ->
            Stages.mapInBatches(
                batch,
                row ->
                    Stages.done()
                        .thenCompose(start -> sendDue(row))
                        .handle(
                            (sent, failure) -> Optional.ofNullable(failure).map(this::retryTime))
                        .thenCompose(next -> due.complete(partition, row, next))));
  }

  /** For a notice that is not stored as due. The result is that of the first attempt. */
  private CompletionStage<Void> sendAndRetry(QuarantineEntry entry, String audience, int retries) {
    return send(entry, audience)
        .whenComplete(
            (sent, failure) -> {
              if (failure != null && retries > 0) {
                CompletableFuture.delayedExecutor(
                        FIRST_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> sendAndRetry(entry, audience, retries - 1));
              }
            });
  }

  private Instant retryTime(Throwable failure) {
    log.info("A quarantine notice is postponed: {}", Stages.cause(failure).toString());
    return store.clock().latest().instant().plus(RETRY_DELAY);
  }

  private CompletionStage<Void> sendDue(Pair row) {
    Due<NoticeId> key = NOTICES.row(row).key();
    NoticeId notice = key.subject();
    if (notice.audience().equals(ADMINISTRATORS)) {
      return tables
          .values(QuarantineTables.listed(notice.domain()), 1)
          .thenCompose(
              waiting ->
                  waiting.isEmpty()
                      ? Stages.done()
                      : remind(notice.domain(), key.time().truncatedTo(ChronoUnit.DAYS)));
    }
    return tables
        .find(
            QuarantineTables.ENTRIES, new QuarantineTables.EntryId(notice.domain(), notice.entry()))
        .thenCompose(
            found ->
                found
                    .filter(entry -> audiences(entry).anyMatch(notice.audience()::equals))
                    .map(entry -> send(entry, notice.audience()))
                    .orElseGet(Stages::done));
  }

  /** A retry on the same day is recognized by those who have the reminder already. */
  private CompletionStage<Void> remind(String domain, Instant time) {
    return administrators
        .apply(domain)
        .thenApply(
            accounts ->
                accounts.isEmpty()
                    ? List.of(POSTMASTER)
                    : Lists.transform(accounts, AccountId::key))
        .thenCompose(
            audiences ->
                Stages.map(
                    audiences,
                    audience ->
                        send(
                            domain,
                            audience,
                            false,
                            language ->
                                QuarantineNotice.reminder(
                                    NO_ENTRY.derived(domain, time.toString(), audience),
                                    time,
                                    domain,
                                    language))))
        .thenAccept(sent -> {});
  }

  /** The notice of a message that the inbound checks took for spam is spam too. */
  private CompletionStage<Void> send(QuarantineEntry entry, String audience) {
    return send(
        entry.domain(),
        audience,
        entry.envelope().isJunk(),
        language -> QuarantineNotice.of(entry.id().derived("notice", audience), entry, language));
  }

  private CompletionStage<Void> send(
      String domain, String audience, boolean isJunk, Function<Language, SystemNotice> text) {
    if (audience.equals(POSTMASTER)) {
      return languages
          .ofDomain(domain)
          .thenCompose(
              language ->
                  deliver(new MailAddress(POSTMASTER, domain), text.apply(language), isJunk))
          // Spam is never forwarded to a postmaster at another server.
          .exceptionallyCompose(
              failure ->
                  isJunk && Refusal.of(failure).code() == Refusal.Code.NOPERM
                      ? Stages.done()
                      : CompletableFuture.failedStage(failure));
    }
    return directory
        .withCurrentAddress(AccountId.ofKey(audience))
        .thenCompose(
            account ->
                languages
                    .of(account)
                    .thenApply(text)
                    .thenCompose(
                        notice ->
                            directory
                                .findAccount(account.mailAddress())
                                .thenCompose(
                                    owner ->
                                        owner.equals(Optional.of(account))
                                            ? deliverOrAppend(account, notice, isJunk)
                                            : Stages.done())));
  }

  private CompletionStage<Void> deliverOrAppend(
      AccountId account, SystemNotice notice, boolean isJunk) {
    return deliver(account.mailAddress(), notice, isJunk)
        .exceptionallyCompose(
            failure ->
                Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE
                    ? CompletableFuture.failedStage(failure)
                    : mailer.get().appendToInbox(account, notice));
  }

  private CompletionStage<Void> deliver(MailAddress to, SystemNotice notice, boolean isJunk) {
    NoticeMailer mail = mailer.get();
    return mail.send(
        to,
        notice,
        (envelope, message) ->
            mail.deliveries().deliver(isJunk ? envelope.asJunk() : envelope, message));
  }

  private boolean isDurable() {
    return gate.isOpen(Feature.INBOUND_OUTCOMES);
  }

  private static List<Due<NoticeId>> recipientNotices(QuarantineEntry entry) {
    Instant time = entry.received().plus(FIRST_RETRY_DELAY);
    return audiences(entry)
        .map(audience -> new Due<>(time, new NoticeId(entry.domain(), entry.id(), audience)))
        .toList();
  }

  private static Stream<String> audiences(QuarantineEntry entry) {
    return entry.recipients().stream()
        .map(each -> each.account().map(AccountId::key).orElse(POSTMASTER))
        .distinct();
  }

  private static NoticeId reminder(String domain) {
    return new NoticeId(domain, NO_ENTRY, ADMINISTRATORS);
  }
}
