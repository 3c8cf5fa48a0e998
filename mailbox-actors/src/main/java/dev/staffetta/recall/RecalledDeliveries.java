package dev.staffetta.recall;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.ports.MailTrace;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tells which deliveries of the trace a recall has taken back. The trace itself cannot say so,
 * since it is never changed and a recall can be undone.
 */
record RecalledDeliveries(RecallContext context) {

  /** Leaves out the domains that are unavailable, so that the trace works during an outage. */
  CompletionStage<List<MailTrace.Entry>> among(List<MailTrace.Entry> entries) {
    Map<String, List<MailTrace.Entry>> byDomain =
        entries.stream()
            .filter(entry -> entry.event().outcome() == DeliveryEvent.Outcome.DELIVERED)
            .filter(entry -> !entry.event().account().isEmpty())
            .collect(
                Collectors.groupingBy(entry -> DeliveryEvent.domainOf(entry.event().account())));
    return Stages.mapInBatches(
            List.copyOf(byDomain.keySet()),
            name ->
                tables()
                    .generationOf(name)
                    .thenCompose(domain -> inDomain(domain, byDomain.get(name)))
                    .exceptionally(unavailable -> List.of()))
        .thenApply(found -> found.stream().flatMap(List::stream).toList());
  }

  private CompletionStage<List<MailTrace.Entry>> inDomain(
      DomainGeneration domain, List<MailTrace.Entry> deliveries) {
    return tables()
        .values(RecallTables.RECALLS.startingWith(domain.key("")), Recalls.MAX_STORED)
        .thenCompose(
            all ->
                Stages.flatMap(
                    all.stream()
                        .filter(
                            recall ->
                                recall.state() == Recall.State.RECALLING
                                    || recall.state() == Recall.State.RECALLED)
                        .toList(),
                    recall -> takenBy(domain, recall, deliveries)));
  }

  private CompletionStage<List<MailTrace.Entry>> takenBy(
      DomainGeneration domain, Recall recall, List<MailTrace.Entry> deliveries) {
    List<MailTrace.Entry> candidates =
        deliveries.stream().filter(entry -> selects(recall.criteria(), entry)).toList();
    return tables()
        .readAll(
            RecallTables.MARKS,
            candidates.stream()
                .map(entry -> domain.key(RecallTables.contentMark(recall, entry.event().id())))
                .toList())
        .thenApply(
            marks ->
                IntStream.range(0, marks.size())
                    .filter(i -> marks.get(i).exists())
                    .mapToObj(candidates::get)
                    .toList())
        .thenCompose(marked -> Stages.filter(marked, entry -> hasLostMail(entry.event(), recall)));
  }

  private static boolean selects(Recall.Criteria criteria, MailTrace.Entry entry) {
    long millis = TimeUnit.MICROSECONDS.toMillis(entry.timeMicros());
    return millis >= criteria.sinceMillis()
        && millis < criteria.untilMillis()
        && criteria.matchesSubject(entry.event().subject());
  }

  /** A recall may have skipped the account, or not have reached it yet. */
  private CompletionStage<Boolean> hasLostMail(DeliveryEvent delivery, Recall recall) {
    return context
        .directory()
        .findAccount(new AccountId(delivery.account()).mailAddress())
        .thenCompose(
            found ->
                Stages.map(
                    found.stream().toList(),
                    account ->
                        context.recalledMail().count(account, recall.retention().deletedAt())))
        .thenApply(counts -> counts.stream().anyMatch(count -> count > 0));
  }

  private Tables tables() {
    return context.tables().failingFast();
  }
}
