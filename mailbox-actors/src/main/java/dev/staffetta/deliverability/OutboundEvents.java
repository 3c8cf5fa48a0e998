package dev.staffetta.deliverability;

import dev.staffetta.async.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each {@link OutboundEvent} to the subscribers on this node, at most once. Bounces and
 * complaints are also given to a recorder, at least once. Thread-safe.
 */
public final class OutboundEvents {

  private static final Logger log = LoggerFactory.getLogger(OutboundEvents.class);

  private final List<Consumer<OutboundEvent>> subscribers = new CopyOnWriteArrayList<>();

  private volatile Function<OutboundEvent, CompletionStage<Void>> recorder = event -> Stages.done();

  /** Sets what stores bounces and complaints. It must be idempotent, and never block. */
  public void recordWith(Function<OutboundEvent, CompletionStage<Void>> newRecorder) {
    recorder = newRecorder;
  }

  /** Completes when the recorder has stored the event. Until then, keep what has caused it. */
  public CompletionStage<Void> record(OutboundEvent event) {
    return recorder.apply(event);
  }

  /** The subscriber runs on the publishers' threads, so it must be thread-safe and never block. */
  public void subscribe(Consumer<OutboundEvent> subscriber) {
    subscribers.add(subscriber);
  }

  /** A failing subscriber affects neither the publisher nor the other subscribers. */
  public void publish(OutboundEvent event) {
    for (Consumer<OutboundEvent> subscriber : subscribers) {
      try {
        subscriber.accept(event);
      } catch (RuntimeException e) {
        log.error(
            "A subscriber failed to handle the outbound event {}",
            event.getClass().getSimpleName(),
            e);
      }
    }
  }
}
