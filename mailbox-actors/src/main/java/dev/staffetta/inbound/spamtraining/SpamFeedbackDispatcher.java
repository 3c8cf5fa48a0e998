package dev.staffetta.inbound.spamtraining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes users' spam feedback to their training entities. A client's command proceeds once the
 * feedback is persisted, so that a node crash loses nothing; but it never waits long or repeatedly,
 * and never fails because of the feedback. Thread-safe.
 */
final class SpamFeedbackDispatcher {
  private static final Logger log = LoggerFactory.getLogger(SpamFeedbackDispatcher.class);

  /** No command waits longer. */
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** A memory that did not answer in time is not waited for by the next commands. */
  private static final Duration SLOW_ENTITY_BACKOFF = Duration.ofSeconds(10);

  private static final int MAX_SLOW_ENTITIES = 10_000;

  /** Of a node: a client may send commands faster than they are learnt from. */
  static final int MAX_PENDING = 1_000;

  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());

  private final Duration timeout;
  private final AtomicInteger open = new AtomicInteger();
  private final Cache<AccountId, Boolean> slow =
      CacheBuilder.newBuilder()
          .expireAfterWrite(SLOW_ENTITY_BACKOFF)
          .maximumSize(MAX_SLOW_ENTITIES)
          .build();

  /**
   * @param timeout of one command
   */
  SpamFeedbackDispatcher(Duration timeout) {
    this.timeout = timeout;
  }

  /** Has something noted; done when a command of the reader may go on. Never fails. */
  CompletionStage<Done> submit(AccountId reader, Supplier<CompletionStage<Done>> note) {
    if (open.incrementAndGet() > MAX_PENDING) {
      open.decrementAndGet();
      log.info("{}: spam training skipped, the backlog is full", reader);
      return DONE;
    }
    CompletableFuture<Done> noted =
        DONE.thenCompose(done -> note.get())
            .exceptionally(
                failure -> {
                  log.info("{}: spam training failed: {}", reader, failure.toString());
                  return Done.getInstance();
                })
            .whenComplete((done, never) -> open.decrementAndGet())
            .toCompletableFuture();
    return slow.getIfPresent(reader) == null
        ? noted
            .copy()
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(
                late -> {
                  slow.put(reader, true);
                  return Done.getInstance();
                })
        : DONE;
  }
}
