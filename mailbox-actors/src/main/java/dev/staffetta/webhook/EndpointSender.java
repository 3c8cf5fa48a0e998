package dev.staffetta.webhook;

import com.google.common.collect.Comparators;
import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.webhook.WebhookMeters.DropReason;
import dev.staffetta.webhook.proto.WebhookProto.EndpointStatus;
import dev.staffetta.webhook.proto.WebhookProto.QueuedEvent;
import dev.staffetta.webhook.proto.WebhookProto.StoredEndpoint;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one round for an endpoint on its partition's leader: sends the most urgent due events
 * concurrently, then stores all results in one write. After a crash in between, the next leader
 * sends them again.
 */
record EndpointSender(
    Store store,
    WebhookTransport transport,
    WebhookMeters meters,
    InstantSource clock,
    Function<DisabledNotice, CompletionStage<Void>> notifier) {
  private static final Logger log = LoggerFactory.getLogger(EndpointSender.class);
  private static final int DELETE_BATCH_SIZE = 500;
  private static final Optional<Instant> AT_ONCE = Optional.of(Instant.EPOCH);

  private record Item(Lane lane, Pair entry, QueuedEvent event) {
    Instant due() {
      return EndpointKeys.dueTime(entry.key());
    }
  }

  /** An endpoint with the first items of each lane. */
  private record Round(
      int partition,
      EndpointKeys keys,
      StoredEndpoint endpoint,
      Pair storedStatus,
      List<Item> items) {
    EndpointStatus status() {
      return WebhookCodec.status(storedStatus.value());
    }

    WriteBatch.Builder newBatch() {
      return WriteBatch.builder()
          .markFreesSpace()
          .requireEquals(storedStatus.key(), storedStatus.value());
    }
  }

  /** Returns when the next round is due; empty if the backlog is empty. */
  CompletionStage<Optional<Instant>> run(int partition, EndpointKeys keys) {
    return store
        .read(partition, reader -> read(reader, partition, keys))
        .thenCompose(round -> round.map(this::process).orElseGet(() -> erase(partition, keys)));
  }

  private static Optional<Round> read(ReplicaReader reader, int partition, EndpointKeys keys) {
    Optional<StoredEndpoint> endpoint = EndpointStore.find(reader, keys);
    Optional<byte[]> status = reader.get(keys.status());
    if (endpoint.isEmpty() || status.isEmpty()) {
      return Optional.empty();
    }
    int limit =
        WebhookCodec.status(status.get()).getDisabled()
            ? DELETE_BATCH_SIZE
            : keys.owner().maxRequests();
    List<Item> items = new ArrayList<>();
    for (Lane lane : Lane.ALL) {
      for (Pair entry : reader.first(keys.events(lane), limit)) {
        items.add(new Item(lane, entry, WebhookCodec.event(entry.value())));
      }
    }
    return Optional.of(
        new Round(partition, keys, endpoint.get(), new Pair(keys.status(), status.get()), items));
  }

  private CompletionStage<Optional<Instant>> process(Round round) {
    Instant now = clock.instant();
    EndpointStatus status = round.status();
    List<Item> obsolete =
        round.items().stream()
            .filter(item -> status.getDisabled() || item.event().getExpires() <= now.toEpochMilli())
            .toList();
    if (!obsolete.isEmpty()) {
      return drop(round, obsolete, status.getDisabled() ? DropReason.DISABLED : DropReason.EXPIRED)
          .thenApply(done -> AT_ONCE);
    }
    if (status.getNoticePending()) {
      return sendNotice(round).thenApply(done -> AT_ONCE);
    }
    Optional<Instant> next =
        round.items().stream()
            .map(Item::due)
            .min(Comparator.naturalOrder())
            .map(due -> Comparators.max(due, Instant.ofEpochMilli(status.getPausedUntil())));
    if (next.isEmpty() || next.get().isAfter(now)) {
      return CompletableFuture.completedStage(next);
    }
    Owner owner = round.keys().owner();
    List<Item> due =
        round.items().stream()
            .filter(item -> !item.due().isAfter(now))
            .limit(owner.maxRequests())
            .toList();
    return Stages.map(due, item -> transport.send(owner, round.endpoint(), item.event()))
        .thenCompose(results -> storeResults(round, due, results))
        .thenApply(done -> AT_ONCE);
  }

  private CompletionStage<Void> drop(Round round, List<Item> items, DropReason reason) {
    WriteBatch.Builder batch = round.newBatch().add(round.keys().dropped(), items.size());
    items.forEach(item -> remove(batch, item).add(round.keys().backlog(item.lane()), -1));
    return store
        .write(round.partition(), batch.build())
        .thenRun(() -> meters.countDropped(round.keys().owner(), reason, items.size()));
  }

  private CompletionStage<Void> sendNotice(Round round) {
    byte[] notified = round.status().toBuilder().clearNoticePending().build().toByteArray();
    return notifier
        .apply(new DisabledNotice(round.keys(), round.status()))
        .thenCompose(
            sent ->
                store.write(
                    round.partition(),
                    round.newBatch().put(round.keys().status(), notified).build()));
  }

  private CompletionStage<Void> storeResults(
      Round round, List<Item> items, List<AttemptResult> results) {
    Instant now = clock.instant();
    EndpointKeys keys = round.keys();
    EndpointStatus status = RetryPolicy.after(round.status(), results, now);
    WriteBatch.Builder batch = round.newBatch().put(keys.status(), status.toByteArray());
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      meters.countAttempt(keys.owner(), results.get(i));
      remove(batch, item);
      if (results.get(i).isDelivered()) {
        batch.add(keys.backlog(item.lane()), -1);
      } else {
        int attempts = item.event().getAttempts() + 1;
        Instant due =
            now.plus(RetryPolicy.delay(attempts, ThreadLocalRandom.current().nextDouble()));
        batch.put(
            keys.newEvent(item.lane(), due),
            item.event().toBuilder().setAttempts(attempts).build().toByteArray());
      }
    }
    return store
        .write(round.partition(), batch.build())
        .thenRun(
            () -> {
              if (status.getDisabled()) {
                log.warn(
                    "Webhook {} of {} is disabled: {}. Fix the endpoint, then run 'staffetta webhook enable'",
                    keys.id(),
                    keys.owner(),
                    status.getLastError());
              }
            });
  }

  private static WriteBatch.Builder remove(WriteBatch.Builder batch, Item item) {
    return batch.requirePresent(item.entry().key()).delete(item.entry().key());
  }

  /** Deletes some of what a removed endpoint has left. */
  private CompletionStage<Optional<Instant>> erase(int partition, EndpointKeys keys) {
    return store
        .read(partition, reader -> reader.firstKeys(keys.all(), DELETE_BATCH_SIZE))
        .thenCompose(
            left -> {
              if (left.isEmpty()) {
                return CompletableFuture.completedStage(Optional.empty());
              }
              WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
              left.forEach(batch::delete);
              return store.write(partition, batch.build()).thenApply(done -> AT_ONCE);
            });
  }
}
