package dev.staffetta.domain.entity;

import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.PartitionOutages;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.SpareKeys;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Records in the spare partitions which domains are hosted, and the version of each, before a
 * change is acknowledged. While a domain's partition has no quorum, the spares tell a remote domain
 * from a hosted one, and whether a surviving replica has missed a change (decision 0245).
 * Thread-safe.
 *
 * <p>A spare without a leader is skipped; {@code WitnessBackfill} updates it when it is back.
 */
public final class DomainWitnesses {
  private static final int MAX_ATTEMPTS = 20;

  /** A spare that takes longer counts as having no leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Store store;
  private final RollingUpgradeGate gate;

  public DomainWitnesses(ActorSystem<?> system) {
    this.store = StoreExtension.of(system).store();
    this.gate = new RollingUpgradeGate(system);
  }

  /** Whether changes are recorded. */
  public boolean isEnabled() {
    return !store.outages().isAlone() && gate.isOpen(Feature.OUTAGE_ISOLATION);
  }

  /** The spares that witness the domains of a partition. */
  public List<Integer> of(int partition) {
    return store.outages().spares().stream().filter(spare -> spare != partition).toList();
  }

  /** Records a domain that is about to be created. */
  public CompletionStage<Void> recordHosted(String domain) {
    return isEnabled() ? record(domain, 0).thenAccept(missed -> {}) : Stages.done();
  }

  /**
   * Records all changes of a domain so far.
   *
   * @return the spares that have missed them
   */
  public CompletionStage<List<Integer>> recordChanges(String domain) {
    return isEnabled()
        ? currentVersion(domain)
            .thenCompose(
                version ->
                    version == 0
                        ? CompletableFuture.completedStage(List.of())
                        : record(domain, version))
        : CompletableFuture.completedStage(List.of());
  }

  /** The sequence number of a domain's last change, from its own partition; 0 if it has none. */
  public CompletionStage<Long> currentVersion(String domain) {
    return store
        .getAtLeader(
            store.partitionOf(domain),
            List.of(StoreKeys.highest(DomainStateReader.persistenceId(domain))))
        .thenApply(values -> values.get(0).map(Longs::fromByteArray).orElse(0L));
  }

  /**
   * The highest version of a domain that any spare has; empty if it has never been hosted. Refused
   * temporarily if no spare that has all domains of its partition answers.
   */
  public CompletionStage<Optional<Long>> recordedVersion(String domain) {
    int partition = store.partitionOf(domain);
    if (!isEnabled()) {
      return CompletableFuture.failedStage(PartitionOutages.noLeader(partition));
    }
    List<byte[]> keys = List.of(SpareKeys.complete(partition), SpareKeys.domainVersion(domain));
    return Stages.flatMap(
            of(partition),
            spare ->
                ask(spare, () -> store.getAtLeader(spare, keys))
                    .thenApply(List::of)
                    .exceptionally(unavailable -> List.of()))
        .thenApply(
            answers -> {
              if (answers.stream().noneMatch(values -> values.get(0).isPresent())) {
                throw PartitionOutages.noLeader(partition);
              }
              return answers.stream()
                  .flatMap(values -> values.get(1).stream())
                  .map(Longs::fromByteArray)
                  .max(Comparator.naturalOrder());
            });
  }

  /** Stores those of these versions that are higher than a spare's. */
  public CompletionStage<Void> raise(int spare, Map<String, Long> versionsByDomain) {
    List<String> domains = List.copyOf(versionsByDomain.keySet());
    List<byte[]> keys = domains.stream().map(SpareKeys::domainVersion).toList();
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            store
                .getAtLeader(spare, keys)
                .thenCompose(
                    stored -> {
                      WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
                      for (int i = 0; i < keys.size(); i++) {
                        long version = versionsByDomain.get(domains.get(i));
                        if (stored.get(i).map(Longs::fromByteArray).orElse(-1L) < version) {
                          batch
                              .requireUnchanged(keys.get(i), stored.get(i))
                              .put(keys.get(i), Longs.toByteArray(version));
                        }
                      }
                      return batch.changes() == 0
                          ? Stages.done()
                          : store.writeAtLeader(spare, batch.build());
                    }));
  }

  private CompletionStage<List<Integer>> record(String domain, long version) {
    int partition = store.partitionOf(domain);
    return Stages.filter(
            of(partition),
            spare ->
                ask(spare, () -> raise(spare, Map.of(domain, version)))
                    .handle((done, failure) -> failure != null))
        .thenCompose(
            missed ->
                missed.isEmpty()
                    ? CompletableFuture.completedStage(missed)
                    : store
                        .writeAtLeader(
                            partition,
                            WriteBatch.builder()
                                .markFreesSpace()
                                .add(SpareKeys.missedChanges(), 1)
                                .build())
                        .thenApply(counted -> missed));
  }

  private <T> CompletionStage<T> ask(int spare, Supplier<CompletionStage<T>> request) {
    return store
        .outages()
        .orRefuse(spare, request)
        .toCompletableFuture()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
