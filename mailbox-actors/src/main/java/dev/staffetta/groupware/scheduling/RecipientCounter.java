package dev.staffetta.groupware.scheduling;

import static java.util.concurrent.CompletableFuture.completedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.ports.groupware.OutgoingRecord;
import dev.staffetta.smtp.SmtpService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts a record's recipients against the sending limits before any of them is mailed, and stores
 * the result. Counted again after a failover, they could be refused although they have the message.
 */
record RecipientCounter(SmtpService service, AccountDataStore accountData) {

  /** The record's id and the result. An account's new records are handled one at a time. */
  private static final AccountDataCodec<List<String>> LAST =
      AccountDataCodec.lines(AccountDataTypes.COUNTED_INVITATION);

  /**
   * The leading recipients that the limits have admitted; none if all are in the actor's domain.
   */
  CompletionStage<List<MailAddress>> count(
      OutgoingRecord record, AccountId actor, List<MailAddress> recipients) {
    if (recipients.stream().allMatch(each -> each.domain().equals(actor.domain()))) {
      return completedStage(List.of());
    }
    String id = record.id().toString();
    return accountData
        .read(record.account(), LAST)
        .thenCompose(
            last ->
                last.contains(id)
                    ? completedStage(Integer.parseInt(last.get(1)))
                    : countUntilRefused(actor, recipients)
                        .thenCompose(
                            count ->
                                accountData
                                    .update(
                                        record.account(),
                                        LAST,
                                        before -> List.of(id, count.toString()))
                                    .thenApply(done -> count)))
        .thenApply(count -> recipients.subList(0, count));
  }

  /** Submission counts the rest, and gives the reason if it refuses them. */
  private CompletionStage<Integer> countUntilRefused(
      AccountId actor, List<MailAddress> recipients) {
    AtomicInteger admitted = new AtomicInteger();
    // A failed lookup may take a timeout, so it is not repeated for each address of another domain.
    Set<String> unavailable = ConcurrentHashMap.newKeySet();
    return Stages.each(
            recipients,
            recipient ->
                isLimited(recipient, actor, unavailable)
                    .thenCompose(
                        isLimited ->
                            isLimited ? service.accounts().countRecipient(actor) : Stages.done())
                    .thenRun(admitted::incrementAndGet))
        .handle((done, failure) -> admitted.get());
  }

  private CompletionStage<Boolean> isLimited(
      MailAddress recipient, AccountId actor, Set<String> unavailable) {
    if (unavailable.contains(recipient.domain()) && !recipient.domain().equals(actor.domain())) {
      return completedStage(true);
    }
    return service
        .deliveries()
        .find(recipient)
        .thenCompose(status -> service.deliveries().isLimited(actor, recipient, status))
        .exceptionally(
            failure -> {
              unavailable.add(recipient.domain());
              return true;
            });
  }
}
