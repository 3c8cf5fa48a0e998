package dev.staffetta.limits;

import dev.staffetta.account.SentRecipientCounts;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.SpareKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Counts the remote recipients of the domains that have a sending limit, in one key per domain.
 * Each count is a conditional write, so all nodes together never exceed the limit. While the
 * domain's partition has no quorum, a spare keeps separate counts, against the same limit.
 * Thread-safe.
 */
final class DomainRecipientCounter {

  private static final int MAX_ATTEMPTS = 50;
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

  private final Store store;
  private final BooleanSupplier mayUseSpares;
  private final Clock clock;

  /**
   * The last count in progress for each domain. Counts on one node are chained, so that they do not
   * conflict.
   */
  private final Map<String, CompletableFuture<Void>> lastCountByDomain = new ConcurrentHashMap<>();

  DomainRecipientCounter(Store store, BooleanSupplier mayUseSpares, Clock clock) {
    this.mayUseSpares = mayUseSpares;
    this.store = store;
    this.clock = clock;
  }

  /** Counts all recipients, or none: refused with LIMIT if they exceed a limit. */
  CompletionStage<Void> count(String domain, int recipients, int perHour, int perDay) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    return Optional.ofNullable(lastCountByDomain.put(domain, turn))
        .orElseGet(() -> CompletableFuture.completedFuture(null))
        .thenCompose(
            before ->
                CompareAndSet.retry(
                    MAX_ATTEMPTS, () -> tryCount(domain, recipients, perHour, perDay)))
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(Refusal.of(failure)))
        .whenCompleteAsync(
            (done, failure) -> {
              lastCountByDomain.remove(domain, turn);
              turn.complete(null);
            });
  }

  private CompletionStage<Void> tryCount(String domain, int recipients, int perHour, int perDay) {
    int home = store.partitionOf(domain);
    return (mayUseSpares.getAsBoolean()
            ? store.outages().selfOrSpare(home)
            : CompletableFuture.completedStage(home))
        .thenCompose(
            partition ->
                tryCount(
                    partition,
                    partition == home ? key(domain) : SpareKeys.domainRecipients(domain),
                    domain,
                    recipients,
                    perHour,
                    perDay));
  }

  private CompletionStage<Void> tryCount(
      int partition, byte[] key, String domain, int recipients, int perHour, int perDay) {
    return store
        .getAtLeader(partition, List.of(key))
        .thenCompose(
            values -> {
              Optional<byte[]> stored = values.get(0);
              long slot = SentRecipientCounts.slot(clock.instant());
              SentRecipientCounts counts =
                  stored
                      .map(DomainRecipientCounter::decode)
                      .orElse(SentRecipientCounts.NONE)
                      .plus(slot, recipients);
              require(counts.lastHour(slot), perHour, domain, "hour");
              require(counts.lastDay(slot), perDay, domain, "day");
              return store.writeAtLeader(
                  partition,
                  WriteBatch.builder()
                      .requireUnchanged(key, stored)
                      .put(key, encode(counts))
                      .build());
            });
  }

  private static void require(int count, int limit, String domain, String period) {
    if (count > limit) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "%s has reached its limit of %d recipients per %s".formatted(domain, limit, period));
    }
  }

  private static byte[] key(String domain) {
    return KeyFamily.DOMAIN_RECIPIENTS.key().text(domain).build();
  }

  private static byte[] encode(SentRecipientCounts counts) {
    byte[] bytes = new byte[counts.slots().size() * SLOT_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    counts.slots().forEach(slot -> out.putLong(slot.number()).putInt(slot.recipients()));
    return bytes;
  }

  private static SentRecipientCounts decode(byte[] bytes) {
    List<SentRecipientCounts.Slot> slots = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
      slots.add(new SentRecipientCounts.Slot(in.getLong(), in.getInt()));
    }
    return new SentRecipientCounts(slots);
  }
}
