package dev.staffetta.jmap.snooze;

import dev.staffetta.async.Stages;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.mail.JmapMailIds;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns snoozed messages to the inbox, on the leader of the account's partition. A time is
 * forgotten only after its message has moved, so the next leader completes an interrupted run.
 */
public record SnoozeScheduler(JmapPorts ports, Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(SnoozeScheduler.class);

  /** Tells clients to show a message as if it had just arrived. */
  private static final String WOKEN_KEYWORD = "$new";

  /** After a lasting refusal, such as that of a removed account which may yet be undeleted. */
  private static final Duration RETRY_DELAY = Duration.ofHours(1);

  public void start() {
    ports.accountData().onDue(AccountDataTypes.SNOOZE, this::run);
  }

  private CompletionStage<Void> run(AccountId account) {
    AccountDataStore data = ports.accountData();
    Duration lead = data.clockLead();
    Instant now = clock.instant().minus(lead);
    return data.read(account, WakeTimes.CODEC)
        .thenApply(times -> times.dueAt(now))
        .thenCompose(due -> wake(account, due).thenApply(done -> due))
        .thenCompose(
            woken ->
                data.change(
                    account,
                    WakeTimes.CODEC,
                    times -> times.without(woken).schedule(now, lead, true)))
        .exceptionallyCompose(failure -> retryLater(account, failure))
        .thenAccept(done -> {});
  }

  private CompletionStage<Void> wake(AccountId account, WakeTimes due) {
    List<ContentId> ids =
        due.byEmailId().keySet().stream()
            .flatMap(id -> JmapMailIds.parseEmailId(id).stream())
            .toList();
    return ids.isEmpty()
        ? Stages.done()
        : ports
            .folders()
            .tree(account)
            .thenCompose(
                tree ->
                    Stages.each(
                        snoozedFolders(tree),
                        folder ->
                            ports
                                .mails()
                                .emails(account, ids)
                                .thenCompose(found -> moveToInbox(folder, found.mails()))));
  }

  private static List<MailboxId> snoozedFolders(FolderTree tree) {
    return tree.folders().values().stream()
        .filter(folder -> folder.use().equals(Optional.of(SpecialUse.SNOOZED)))
        .flatMap(folder -> folder.mailbox().stream())
        .toList();
  }

  /** Messages that the user has taken out of the folder stay where they are. */
  private CompletionStage<?> moveToInbox(MailboxId snoozed, List<Email> emails) {
    long[] found =
        emails.stream()
            .flatMap(email -> email.places().stream())
            .filter(place -> place.mailbox() == snoozed.number())
            .mapToLong(EmailIndex.MessageLocation::uid)
            .toArray();
    if (found.length == 0) {
      return Stages.done();
    }
    UidSet uids = UidSet.of(found);
    Mailboxes mailboxes = ports.mailboxes();
    return mailboxes
        .store(snoozed, uids, StoreMode.REMOVE, Set.of("\\Seen"), Optional.empty())
        .thenCompose(
            unread ->
                Refusal.unless(
                    Refusal.Code.LIMIT,
                    mailboxes.store(
                        snoozed, uids, StoreMode.ADD, Set.of(WOKEN_KEYWORD), Optional.empty())))
        .thenCompose(
            marked ->
                mailboxes.move(
                    snoozed, uids, MailboxId.inboxOf(snoozed.account()), ContentId.random()));
  }

  private CompletionStage<Boolean> retryLater(AccountId account, Throwable failure) {
    Refusal refusal = Refusal.of(failure);
    if (refusal.code() == Refusal.Code.UNAVAILABLE || refusal.code() == Refusal.Code.INUSE) {
      // With its cause, which tells an outage from a damaged record.
      return CompletableFuture.failedStage(failure);
    }
    log.info(
        "Cannot return the snoozed messages of {}, will retry: {}", account, refusal.getMessage());
    Instant next = clock.instant().plus(RETRY_DELAY).truncatedTo(ChronoUnit.HOURS);
    return ports
        .accountData()
        .change(
            account,
            WakeTimes.CODEC,
            times -> new Change<>(Optional.empty(), Optional.of(next), false));
  }
}
