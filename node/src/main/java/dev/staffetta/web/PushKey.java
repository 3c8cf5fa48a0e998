package dev.staffetta.web;

import dev.staffetta.certificate.CommonPapers;
import dev.staffetta.jmap.push.VapidKey;
import dev.staffetta.ports.ContentId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the VAPID key that identifies this cluster to push services. The first node generates
 * it, and all nodes share it. Thread-safe.
 */
public final class PushKey {
  private static final Logger LOG = LoggerFactory.getLogger(PushKey.class);

  /** Each is kept under a name with its time: of two that were made at once the older counts. */
  private static final String NAME = "push-key-";

  private static final Duration AGAIN = Duration.ofSeconds(5);

  private final AtomicReference<Optional<VapidKey>> known = new AtomicReference<>(Optional.empty());

  private PushKey() {}

  /** There is none. */
  static PushKey none() {
    return new PushKey();
  }

  /** Looks for it until it is there. */
  public static PushKey of(ActorSystem<?> system, CommonPapers papers) {
    PushKey key = new PushKey();
    key.look(system, papers);
    return key;
  }

  /** The key; empty: it is not known yet, as while not all nodes of a cluster are upgraded. */
  Optional<VapidKey> get() {
    return known.get();
  }

  private void look(ActorSystem<?> system, CommonPapers papers) {
    oldest(papers)
        .thenCompose(
            there ->
                there.isPresent()
                    ? CompletableFuture.completedStage(there)
                    : papers
                        .keep(NAME + ContentId.random(), VapidKey.make().text())
                        .thenCompose(
                            kept -> {
                              // An older one, made by another node at once, may come behind it.
                              later(system, papers);
                              return oldest(papers);
                            }))
        .whenComplete(
            (key, failure) -> {
              if (failure == null && key.isPresent()) {
                known.set(key);
              } else {
                LOG.debug("The key for push services is not there yet", failure);
                later(system, papers);
              }
            });
  }

  private static CompletionStage<Optional<VapidKey>> oldest(CommonPapers papers) {
    return papers
        .names()
        .thenCompose(
            names ->
                names.stream()
                    .filter(name -> name.startsWith(NAME))
                    .sorted()
                    .findFirst()
                    .map(papers::read)
                    .orElseGet(() -> CompletableFuture.completedStage(Optional.empty())))
        .thenApply(text -> text.map(VapidKey::read));
  }

  private void later(ActorSystem<?> system, CommonPapers papers) {
    try {
      system.scheduler().scheduleOnce(AGAIN, () -> look(system, papers), system.executionContext());
    } catch (IllegalStateException e) {
      LOG.debug("The actors have ended", e);
    }
  }
}
