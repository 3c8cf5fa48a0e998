package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.api.FollowerTerm;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.awaitility.Awaitility;

/** A fake entity host, whose store and disk status the test controls. */
public class FakePlace<M> implements EntityHost<M> {
  /** Asked on the entity's thread. */
  public volatile Supplier<CompletionStage<Long>> lastChange =
      () -> CompletableFuture.completedStage(0L);

  /** The terms that each check of the store came with. */
  public final BlockingQueue<List<FollowerTerm>> checks = new LinkedBlockingQueue<>();

  public volatile boolean hasRoom = true;

  /** The outcome of saving a snapshot. */
  public volatile CompletionStage<Void> snapshotResult = CompletableFuture.completedStage(null);

  /** How often an entity has requested passivation. */
  public final AtomicInteger passivations = new AtomicInteger();

  /** Waits for this many passivations, which may follow the entity's reply. */
  public void awaitPassivations(int times) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(passivations).hasValue(times));
  }

  @Override
  public CompletionStage<Long> lastChange(Collection<FollowerTerm> requesters) {
    CompletionStage<Long> result = lastChange.get();
    checks.add(List.copyOf(requesters));
    return result;
  }

  @Override
  public CompletionStage<Void> replaceSnapshots(long sequenceNumber, Object state) {
    return snapshotResult;
  }

  @Override
  public boolean hasRoom() {
    return hasRoom;
  }

  @Override
  public void passivate(ActorRef<M> entity) {
    passivations.incrementAndGet();
  }
}
