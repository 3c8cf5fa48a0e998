package dev.staffetta.inbound.dmarcreports;

import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.report.DmarcReportedMessage;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.ClaimDue;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.Count;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.DueReport;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.Finish;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.ListReceived;
import dev.staffetta.inbound.dmarcreports.DmarcLedgerCommand.Receive;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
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
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's DMARC aggregate reporting. Each node counts messages and flushes the counts to the
 * ledgers immediately or shortly afterwards ({@link DmarcFlushScheduler}); a node that is killed
 * loses the unflushed counts. A batch that is flushed twice counts once.
 */
public final class DmarcReportService {
  static final EntityTypeKey<DmarcLedgerCommand> TYPE =
      EntityTypeKey.create(DmarcLedgerCommand.class, "Reports");

  private static final Logger log = LoggerFactory.getLogger(DmarcReportService.class);

  /** Never to be changed: a domain's ledger is found by it. */
  private static final int LEDGERS = 16;

  private final EntitySharding shards;
  private final DmarcCountBuffer counts;

  /** Until it is known that no domain is told. */
  private volatile boolean isCounting = true;

  /** Names this node while it runs. */
  private final String node = UUID.randomUUID().toString();

  /** What each ledger has not confirmed yet; guarded by itself. Until then nothing new is told. */
  private final Map<Integer, CountBatch> open = new HashMap<>();

  /** Guarded by the same. */
  private long number;

  private record CountBatch(long number, List<DmarcDailyCounts> counts) {}

  /** Hears of each count; there is nobody until the node does its share. */
  private volatile Runnable onCount = () -> {};

  private DmarcReportService(EntitySharding shards, Clock clock) {
    this.shards = shards;
    this.counts = new DmarcCountBuffer(clock);
  }

  /** Makes this node ready to keep them. */
  public static DmarcReportService start(
      EntitySharding shards, Clock clock, EntityHostFactory places) {
    shards.start(
        TYPE,
        DmarcLedgerCommand.Signal.STOP,
        entity -> DmarcLedgerEntity.create(entity.getEntityId(), places.of(entity)));
    return new DmarcReportService(shards, clock);
  }

  /** A mail in a domain's name came in. */
  public void count(DmarcResult.PublishedRecord published, DmarcReportedMessage mail) {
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
  void disableCounting() {
    isCounting = false;
  }

  /** Whether something was counted that the ledgers have not confirmed. */
  boolean hasUnflushed() {
    synchronized (open) {
      return !open.isEmpty() || !counts.isEmpty();
    }
  }

  /**
   * Tells the ledgers what was counted until now. Never fails: what is not confirmed is told again.
   *
   * @return whether all is confirmed
   */
  CompletionStage<Boolean> flush() {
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
        Map<Integer, List<DmarcDailyCounts>> byLedger =
            counts.drain().stream()
                .collect(Collectors.groupingBy(day -> ledgerOf(day.policy().domain())));
        number++;
        byLedger.forEach((ledger, days) -> open.put(ledger, new CountBatch(number, days)));
      }
    }
  }

  private CompletionStage<Boolean> tellOpen() {
    List<CompletableFuture<Done>> told = new ArrayList<>();
    synchronized (open) {
      open.forEach((ledger, batch) -> told.add(flush(ledger, batch).toCompletableFuture()));
    }
    return CompletableFuture.allOf(told.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              synchronized (open) {
                return open.isEmpty();
              }
            });
  }

  private CompletionStage<Done> flush(int ledger, CountBatch batch) {
    return this.<Done>ask(
            ledger, replyTo -> new Count(node, batch.number(), batch.counts(), replyTo))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                synchronized (open) {
                  open.remove(ledger, batch);
                }
              } else {
                log.info("Cannot record DMARC report counts, will retry: {}", failure.toString());
              }
              return Done.getInstance();
            });
  }

  /** Reports that are due, for this node to send. */
  CompletionStage<Optional<DmarcDailyCounts>> claimDue(int ledger, Instant now) {
    return this.<DueReport>ask(ledger, replyTo -> new ClaimDue(now, replyTo))
        .thenApply(DueReport::report);
  }

  static int ledgers() {
    return LEDGERS;
  }

  CompletionStage<Done> finish(DmarcDailyCounts report) {
    String domain = report.policy().domain();
    return ask(ledgerOf(domain), replyTo -> new Finish(report.day(), domain, replyTo));
  }

  /** A domain of ours was told. */
  CompletionStage<Done> receive(ReceivedDmarcReport report) {
    return ask(ledgerOf(report.policy().domain()), replyTo -> new Receive(report, replyTo));
  }

  /** What a domain of ours was told, the latest first. */
  public CompletionStage<List<ReceivedDmarcReport>> received(String domain) {
    return this.<DmarcLedgerCommand.ReceivedReports>ask(
            ledgerOf(domain), replyTo -> new ListReceived(domain, replyTo))
        .thenApply(DmarcLedgerCommand.ReceivedReports::reports);
  }

  /** The domains that have received reports, ascending. Refused during a rolling upgrade. */
  public CompletionStage<List<String>> reportedDomains() {
    return shards
        .upgrade()
        .orRefuse(
            Feature.DMARC_REPORT_LISTING,
            () -> {
              CompletionStage<Stream<String>> all =
                  CompletableFuture.completedStage(Stream.empty());
              for (int ledger = 0; ledger < LEDGERS; ledger++) {
                all =
                    all.thenCombine(
                        this.<List<String>>ask(ledger, DmarcLedgerCommand.ListReportedDomains::new),
                        (before, more) -> Stream.concat(before, more.stream()));
              }
              return all.thenApply(domains -> domains.sorted().toList());
            });
  }

  private static int ledgerOf(String domain) {
    return Math.floorMod(domain.hashCode(), LEDGERS);
  }

  private <R> CompletionStage<R> ask(
      int ledger, Function<ActorRef<EntityReply<R>>, DmarcLedgerCommand> command) {
    return shards.ask(shards.entity(TYPE, "reports-" + ledger), command);
  }
}
