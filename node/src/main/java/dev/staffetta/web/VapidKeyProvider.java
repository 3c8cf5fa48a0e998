package dev.staffetta.web;

import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.jmap.push.VapidKey;
import dev.staffetta.model.ContentId;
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
public final class VapidKeyProvider {
  private static final Logger LOG = LoggerFactory.getLogger(VapidKeyProvider.class);

  /** Each is kept under a name with its time: of two that were made at once the older counts. */
  private static final String NAME = "push-key-";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final AtomicReference<Optional<VapidKey>> known = new AtomicReference<>(Optional.empty());

  private VapidKeyProvider() {}

  /** There is none. */
  static VapidKeyProvider none() {
    return new VapidKeyProvider();
  }

  /** Looks for it until it is there. */
  public static VapidKeyProvider of(ActorSystem<?> system, CertificateStore papers) {
    VapidKeyProvider key = new VapidKeyProvider();
    key.look(system, papers);
    return key;
  }

  /** The key; empty: it is not known yet, as while not all nodes of a cluster are upgraded. */
  Optional<VapidKey> get() {
    return known.get();
  }

  private void look(ActorSystem<?> system, CertificateStore papers) {
    oldest(papers)
        .thenCompose(
            there ->
                there.isPresent()
                    ? CompletableFuture.completedStage(there)
                    : papers
                        .put(NAME + ContentId.random(), VapidKey.generate().text())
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
                LOG.debug("The VAPID key for Web Push is not available yet", failure);
                later(system, papers);
              }
            });
  }

  private static CompletionStage<Optional<VapidKey>> oldest(CertificateStore papers) {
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

  private void later(ActorSystem<?> system, CertificateStore papers) {
    try {
      system
          .scheduler()
          .scheduleOnce(RETRY_DELAY, () -> look(system, papers), system.executionContext());
    } catch (IllegalStateException e) {
      LOG.debug("The actor system has stopped", e);
    }
  }
}
