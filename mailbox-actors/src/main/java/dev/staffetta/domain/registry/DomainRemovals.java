package dev.staffetta.domain.registry;

import com.google.common.primitives.Longs;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Remembers when each domain was last removed. If it is added again for another tenant, what
 * happened before that time is hidden from the new administrators.
 */
public final class DomainRemovals {

  private final Store store;

  public DomainRemovals(Store store) {
    this.store = store;
  }

  /** Safe to retry. */
  public CompletionStage<Void> record(String domain, Instant time) {
    return store.writeAtLeader(
        store.partitionOf(domain),
        WriteBatch.builder()
            .put(key(domain), Longs.toByteArray(time.toEpochMilli()))
            .markFreesSpace()
            .build());
  }

  /** Empty if the domain was never removed. */
  public CompletionStage<Optional<Instant>> last(String domain) {
    return store
        .getAtLeader(store.partitionOf(domain), List.of(key(domain)))
        .thenApply(values -> values.get(0).map(Longs::fromByteArray).map(Instant::ofEpochMilli));
  }

  private static byte[] key(String domain) {
    return KeyFamily.DOMAIN_REMOVAL.key().text(domain).build();
  }
}
