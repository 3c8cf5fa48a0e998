package dev.staffetta.delivery;

import com.google.common.base.Suppliers;
import dev.staffetta.inbound.dmarcreports.DmarcReportReceiver;
import dev.staffetta.inbound.spamtraining.LazyMessageFeatures;
import dev.staffetta.inbound.spamtraining.SpamClassification;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.limits.DomainQuotas;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.HeaderRewrittenMessage;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.spam.SpamVerdict;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * Delivers messages to the INBOXes of local accounts.
 *
 * <p>Every mailbox is given the same content id, so it recognizes a retry, whether its own reply
 * was lost or another mailbox was unreachable.
 */
final class LocalDelivery {
  static final String INBOX = "INBOX";
  static final String BY_INBOUND_CHECKS = "spam by the inbound checks";
  static final String BY_SPAM_FILTER = "spam by the trained filter";

  private static final String JUNK = "Junk";
  private static final int MAX_REASONS = 5;

  private final Mailboxes mailboxes;
  private final DomainQuotas quotas;
  private final Folders folders;
  private final SpamFilterService readers;
  private final DmarcReportReceiver reports;
  private final Timer placed;
  private final Timer failed;

  /**
   * @param reports looks for DMARC reports in inbound mail
   */
  LocalDelivery(
      Mailboxes mailboxes,
      DomainQuotas quotas,
      Folders folders,
      SpamFilterService readers,
      DmarcReportReceiver reports,
      MeterRegistry meters) {
    this.reports = reports;
    this.readers = readers;
    this.folders = folders;
    this.placed = timer(meters, "placed");
    this.failed = timer(meters, "failed");
    this.mailboxes = mailboxes;
    this.quotas = quotas;
  }

  private static Timer timer(MeterRegistry meters, String result) {
    return Timer.builder("staffetta.local.deliveries")
        .description("Time to deliver a message to one local mailbox")
        .tag("result", result)
        .serviceLevelObjectives(
            IntStream.of(2, 5, 10, 20, 50, 100, 250, 500, 1000, 2500, 10_000)
                .mapToObj(Duration::ofMillis)
                .toArray(Duration[]::new))
        .register(meters);
  }

  /** Into Junk, which is made where there is none; returns the name of the folder. */
  CompletionStage<String> deliverToJunk(
      AccountId account, SpooledMessage message, Set<String> flags, Instant now) {
    return measured(
        () ->
            junk(account)
                .thenCompose(
                    junk ->
                        orLater(mailboxes.append(junk.getValue(), message, flags, now))
                            .thenApply(appended -> junk.getKey())),
        account,
        message);
  }

  /**
   * Creates a folder and subscribes to it, as many mail clients show no others. The subscription
   * comes first, because a retry that finds the folder does not get here.
   */
  CompletionStage<MailboxId> createFolder(
      AccountId account, String name, Optional<SpecialUse> use) {
    return folders
        .subscribe(account, name)
        .thenCompose(subscribed -> folders.create(account, name, use))
        .exceptionallyCompose(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              return switch (refusal.code()) {
                case UNAVAILABLE -> CompletableFuture.failedStage(refusal);
                // Another delivery was quicker.
                case ALREADYEXISTS ->
                    folders
                        .tree(account)
                        .thenApply(tree -> tree.mailbox(name).orElseThrow(() -> refusal));
                default ->
                    folders
                        .unsubscribe(account, name)
                        .handle(
                            (done, ignored) -> {
                              throw refusal;
                            });
              };
            });
  }

  /** An inbound message was stored, which may be a DMARC report. */
  void lookForReport(AccountId account, SpooledMessage message) {
    reports.onDelivered(account, message.content(), message.summary());
  }

  /** Into a mailbox, which may be gone: then it is refused. */
  CompletionStage<Void> deliverTo(
      MailboxId mailbox, SpooledMessage message, Set<String> flags, Instant now) {
    return measured(
            () -> mailboxes.append(mailbox, message, flags, now), mailbox.account(), message)
        .thenAccept(appended -> {});
  }

  private <T> CompletionStage<T> measured(
      Supplier<CompletionStage<T>> append, AccountId account, SpooledMessage message) {
    long begin = System.nanoTime();
    return append
        .get()
        .whenComplete(
            (appended, failure) ->
                (failure == null ? placed : failed)
                    .record(Duration.ofNanos(System.nanoTime() - begin)))
        .thenApply(
            appended -> {
              quotas.onDelivered(account, message.size());
              return appended;
            });
  }

  /**
   * Delivers an inbound message, into Junk if the user's spam filter says so. It is the same at
   * each attempt, or the message could come twice.
   *
   * @param reading of the message, for all its readers
   * @param good places it where it goes if it is no junk
   */
  Supplier<CompletionStage<Void>> spamFilteredDelivery(
      AccountId account,
      SpooledMessage message,
      LazyMessageFeatures reading,
      Supplier<CompletionStage<Void>> good,
      RecipientTrace trace,
      Instant now) {
    Supplier<CompletionStage<SpamClassification>> hearing =
        Suppliers.memoize(() -> readers.classify(account, reading));
    return () ->
        hearing
            .get()
            .thenCompose(heard -> placed(account, message, reading, heard, good, trace, now))
            .thenRun(() -> lookForReport(account, message));
  }

  private CompletionStage<Void> placed(
      AccountId account,
      SpooledMessage message,
      LazyMessageFeatures reading,
      SpamClassification heard,
      Supplier<CompletionStage<Void>> good,
      RecipientTrace trace,
      Instant now) {
    boolean isJunk = heard.verdict().isJunk();
    SpooledMessage kept = isJunk ? explained(message, heard.verdict()) : message;
    return (isJunk
            ? deliverToJunk(account, kept, Set.of(), now)
                .thenAccept(folder -> trace.delivered(folder, BY_SPAM_FILTER))
            : good.get())
        .thenRun(() -> readers.onDelivered(account, kept.content(), heard, reading));
  }

  /** The message with the reasons why the trained filter takes it for spam. */
  static SpooledMessage explained(SpooledMessage message, SpamVerdict verdict) {
    String why =
        verdict.reasons().stream()
            .filter(SpamVerdict.Reason::indicatesSpam)
            .map(SpamVerdict.Reason::toString)
            // In a header others would need an encoding that hides them.
            .filter(reason -> reason.chars().allMatch(c -> c >= ' ' && c <= '~'))
            .limit(MAX_REASONS)
            .collect(Collectors.joining(",\r\n "));
    return withJunkReason(message, "by what you taught" + (why.isEmpty() ? "" : ":\r\n " + why));
  }

  /**
   * Adds the field that explains Junk. Recipients share the result only if their reasons are equal.
   */
  static SpooledMessage withJunkReason(SpooledMessage message, String reason) {
    return new HeaderRewrittenMessage(
        message,
        message.content().derived("junk", reason),
        ByteString.fromString("X-Staffetta-Junk: " + reason + "\r\n", StandardCharsets.UTF_8),
        0);
  }

  /** Its owner may have deleted the folder just now: at the next attempt there is another one. */
  private static <T> CompletionStage<T> orLater(CompletionStage<T> appended) {
    return appended.exceptionally(
        failure -> {
          if (Refusal.of(failure).code() == Refusal.Code.NONEXISTENT) {
            throw new Refusal(Refusal.Code.UNAVAILABLE, "the folder for junk was deleted just now");
          }
          throw new CompletionException(failure);
        });
  }

  /** The name and the mailbox of the Junk folder. */
  private CompletionStage<Map.Entry<String, MailboxId>> junk(AccountId account) {
    return folders
        .tree(account)
        .thenCompose(
            tree ->
                tree.folders().entrySet().stream()
                    .filter(folder -> folder.getValue().use().equals(Optional.of(SpecialUse.JUNK)))
                    .flatMap(
                        folder ->
                            folder
                                .getValue()
                                .mailbox()
                                .map(id -> Map.entry(folder.getKey(), id))
                                .stream())
                    .findFirst()
                    .or(() -> tree.mailbox(JUNK).map(id -> Map.entry(JUNK, id)))
                    .map(CompletableFuture::completedStage)
                    .orElseGet(
                        () ->
                            createFolder(account, JUNK, Optional.of(SpecialUse.JUNK))
                                .thenApply(id -> Map.entry(JUNK, id))));
  }
}
