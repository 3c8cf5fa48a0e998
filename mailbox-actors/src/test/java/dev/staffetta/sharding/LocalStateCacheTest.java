package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalStateCacheTest {
  private static final String ALICE = "alice@example.com";

  private long nanos;
  private final LocalStateCache<Integer> cache = new LocalStateCache<>(() -> nanos);

  @Test
  void cachedStateExpiresAfterItsMaxAge() {
    cache.publish(ALICE, "first", 7);
    assertThat(cache.of(ALICE)).contains(7);

    nanos += LocalStateCache.MAX_AGE.toNanos();

    assertThat(cache.of(ALICE)).isEmpty();
  }

  @Test
  void stoppingEntityWithdrawsOnlyItsOwnCacheEntry() {
    cache.publish(ALICE, "first", 7);
    cache.publish(ALICE, "second", 7);

    cache.withdraw(ALICE, "first");
    assertThat(cache.of(ALICE)).isPresent();

    cache.withdraw(ALICE, "second");
    assertThat(cache.of(ALICE)).isEmpty();
  }
}
