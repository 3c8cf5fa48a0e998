package dev.staffetta.system;

import static dev.staffetta.system.RunningMailSystem.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.EntitySharding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that applies a split first can address a partition that the others do not know yet. */
class UnknownPartitionTest {
  private static final EntityTypeKey<Probe> TYPE = EntityTypeKey.create(Probe.class, "Probe");
  private static final Duration TIMEOUT = RunningMailSystem.timeout();

  interface Probe extends EntityMessage, NoSerializationVerificationNeeded {}

  record Ping(ActorRef<EntityReply<String>> replyTo) implements Probe, EntityRequest<String> {}

  record Stop() implements Probe {}

  @Test
  void itsRequestGetsATemporaryRefusalAndOtherEntitiesKeepRunning(@TempDir Path directory) {
    try (RunningMailSystem running = new RunningMailSystem(directory)) {
      AtomicInteger starts = new AtomicInteger();
      EntitySharding shards =
          new EntitySharding(
              running.system(),
              new StorePartitionAccess(running.store()),
              new EntitySharding.Timeouts(TIMEOUT, TIMEOUT, Duration.ofMillis(50)));
      shards.start(TYPE, new Stop(), entity -> replying("start " + starts.incrementAndGet()));
      assertThat(pingPartitionZero(shards)).isEqualTo("start 1");

      // Sent straight to the shard region, as another node's request is.
      EntityReply<String> reply =
          await(shards.entity(TYPE, "#" + running.store().partitions()).ask(Ping::new, TIMEOUT));

      assertThat(reply.isTemporary()).isTrue();
      assertThat(pingPartitionZero(shards)).isEqualTo("start 1");
    }
  }

  private static String pingPartitionZero(EntitySharding shards) {
    return await(shards.<Probe, String>ask(shards.entity(TYPE, "#0"), Ping::new));
  }

  private static Behavior<Probe> replying(String text) {
    return Behaviors.receive(Probe.class)
        .onMessage(
            Ping.class,
            ping -> {
              ping.replyTo().tell(EntityReply.done(text));
              return Behaviors.same();
            })
        .onMessage(Stop.class, stop -> Behaviors.stopped())
        .build();
  }
}
