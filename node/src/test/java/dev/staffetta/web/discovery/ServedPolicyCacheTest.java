package dev.staffetta.web.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ServedPolicyCacheTest {
  private static final CompletionStage<String> FAILED =
      CompletableFuture.failedStage(new IllegalStateException("no leader"));

  private long now;
  private CompletionStage<String> computed = FAILED;
  private final ServedPolicyCache cache = new ServedPolicyCache(() -> computed, () -> now);

  @Test
  void aFailureIsRetriedSoonAndDoesNotReplaceAPolicy() {
    assertThat(cache.policy()).isCompletedExceptionally();

    assertThat(after(ServedPolicyCache.FAILURE_TTL, CompletableFuture.completedStage("one")))
        .isCompletedWithValue("one");
    assertThat(after(ServedPolicyCache.FAILURE_TTL, CompletableFuture.completedStage("two")))
        .isCompletedWithValue("one");
    assertThat(after(ServedPolicyCache.TTL, FAILED)).isCompletedWithValue("one");
    assertThat(after(ServedPolicyCache.FAILURE_TTL, CompletableFuture.completedStage("two")))
        .isCompletedWithValue("two");
  }

  private CompletionStage<String> after(Duration time, CompletionStage<String> next) {
    now += time.toNanos() + 1;
    computed = next;
    return cache.policy();
  }
}
