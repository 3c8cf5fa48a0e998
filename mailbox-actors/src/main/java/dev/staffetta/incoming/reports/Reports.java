package dev.staffetta.incoming.reports;

import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.report.ReportedMail;
import dev.staffetta.incoming.reports.LedgerCommand.ClaimDue;
import dev.staffetta.incoming.reports.LedgerCommand.Count;
import dev.staffetta.incoming.reports.LedgerCommand.Due;
import dev.staffetta.incoming.reports.LedgerCommand.Finish;
import dev.staffetta.incoming.reports.LedgerCommand.ListReceived;
import dev.staffetta.incoming.reports.LedgerCommand.Receive;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.Places;
import dev.staffetta.sharding.Shards;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's DMARC aggregate reporting. Each node counts messages and flushes the counts to the
 * ledgers immediately or shortly afterwards ({@link PromptRounds}); a node that is killed loses the
 * unflushed counts. A batch that is flushed twice counts once.
 */
public final class Reports {
  static final EntityTypeKey<LedgerCommand> TYPE =
      EntityTypeKey.create(LedgerCommand.class, "Reports");

  private static final Logger log = LoggerFactory.getLogger(Reports.class);

  /** Never to be changed: a domain's ledger is found by it. */
  private static final int LEDGERS = 16;

  private final Shards shards;
  private final ReportCounts counts;

  /** Until it is known that no domain is told. */
  private volatile boolean isCounting = true;

  /** Names this node while it runs. */
  private final String node = UUID.randomUUID().toString();

  /** What each ledger has not confirmed yet; guarded by itself. Until then nothing new is told. */
  private final Map<Integer, Told> open = new HashMap<>();

  /** Guarded by the same. */
  private long number;

  private record Told(long number, List<DayOfDomain> counts) {}

  /** Hears of each count; there is nobody until the node does its share. */
  private volatile Runnable onCount = () -> {};

  private Reports(Shards shards, Clock clock) {
    this.shards = shards;
    this.counts = new ReportCounts(clock);
  }

  /** Makes this node ready to keep them. */
  public static Reports start(Shards shards, Clock clock, Places places) {
    shards.start(
        TYPE,
        LedgerCommand.Signal.STOP,
        entity -> ReportLedger.create(entity.getEntityId(), places.of(entity)));
    return new Reports(shards, clock);
  }

  /** A mail in a domain's name came in. */
  public void count(DmarcResult.Published published, ReportedMail mail) {
    if (isCounting) {
      counts.count(published, mail);
      onCount.run();
    }
  }

  /** Has somebody hear of each count from now on. */
  void onCount(Runnable listener) {
    onCount = listener;
  }

  /** Nobody is told anything: nothing need be counted from now on. */
  void countNothing() {
    isCounting = false;
  }

  /** Whether something was counted that the ledgers have not confirmed. */
  boolean hasUntold() {
    synchronized (open) {
      return !open.isEmpty() || !counts.isEmpty();
    }
  }

  /**
   * Tells the ledgers what was counted until now. Never fails: what is not confirmed is told again.
   *
   * @return whether all is confirmed
   */
  CompletionStage<Boolean> tell() {
    return tellOpen()
        .thenCompose(
            isConfirmed -> {
              take();
              return isConfirmed ? tellOpen() : CompletableFuture.completedStage(false);
            });
  }

  private void take() {
    synchronized (open) {
      if (open.isEmpty()) {
        Map<Integer, List<DayOfDomain>> byLedger =
            counts.take().stream()
                .collect(Collectors.groupingBy(day -> ledgerOf(day.policy().domain())));
        number++;
        byLedger.forEach((ledger, days) -> open.put(ledger, new Told(number, days)));
      }
    }
  }

  private CompletionStage<Boolean> tellOpen() {
    List<CompletableFuture<Done>> told = new ArrayList<>();
    synchronized (open) {
      open.forEach((ledger, batch) -> told.add(tell(ledger, batch).toCompletableFuture()));
    }
    return CompletableFuture.allOf(told.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              synchronized (open) {
                return open.isEmpty();
              }
            });
  }

  private CompletionStage<Done> tell(int ledger, Told batch) {
    return this.<Done>ask(
            ledger, replyTo -> new Count(node, batch.number(), batch.counts(), replyTo))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                synchronized (open) {
                  open.remove(ledger, batch);
                }
              } else {
                log.info("What was counted for reports is told again: {}", failure.toString());
              }
              return Done.getInstance();
            });
  }

  /** Reports that are due, for this node to send. */
  CompletionStage<Optional<DayOfDomain>> claimDue(int ledger, Instant now) {
    return this.<Due>ask(ledger, replyTo -> new ClaimDue(now, replyTo)).thenApply(Due::report);
  }

  static int ledgers() {
    return LEDGERS;
  }

  CompletionStage<Done> finish(DayOfDomain report) {
    String domain = report.policy().domain();
    return ask(ledgerOf(domain), replyTo -> new Finish(report.day(), domain, replyTo));
  }

  /** A domain of ours was told. */
  CompletionStage<Done> receive(ReceivedReport report) {
    return ask(ledgerOf(report.policy().domain()), replyTo -> new Receive(report, replyTo));
  }

  /** What a domain of ours was told, the latest first. */
  public CompletionStage<List<ReceivedReport>> received(String domain) {
    return this.<LedgerCommand.Reports>ask(
            ledgerOf(domain), replyTo -> new ListReceived(domain, replyTo))
        .thenApply(LedgerCommand.Reports::reports);
  }

  private static int ledgerOf(String domain) {
    return Math.floorMod(domain.hashCode(), LEDGERS);
  }

  private <R> CompletionStage<R> ask(
      int ledger, Function<ActorRef<Answer<R>>, LedgerCommand> command) {
    return shards.ask(shards.entity(TYPE, "reports-" + ledger), command);
  }
}
