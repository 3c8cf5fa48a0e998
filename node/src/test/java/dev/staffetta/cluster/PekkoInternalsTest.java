package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.sharding.ActorClusterFixture;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Internals that the compiler cannot check: a message to a missing actor is silently dropped. */
class PekkoInternalsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static ActorSystem<Void> system;

  @BeforeAll
  static void start() {
    system = ActorClusterFixture.start("node1");
    ActorClusterFixture.join(system, system);
  }

  @AfterAll
  static void stop() {
    ActorClusterFixture.stop(system);
  }

  @Test
  void theClusterCoreHasAHeartbeatSender() {
    assertExists(ActorSelection.apply(Cluster.get(system).clusterCore(), "heartbeatSender"));
  }

  @Test
  void theStreamsOfRemotingRunUnderMaterializers() {
    assertExists(system.classicSystem().actorSelection("/system/Materializers/*/remote-*"));
  }

  @Test
  void coordinatorsAndEntitiesHaveTheExpectedPaths() {
    EntityTypeKey<String> type = EntityTypeKey.create(String.class, "Probe");
    TestProbe<String> paths = TestProbe.create(system);
    ClusterSharding.get(system)
        .init(
            Entity.of(
                    type,
                    entity ->
                        Behaviors.setup(
                            context -> {
                              paths.ref().tell(context.getSelf().path().toStringWithoutAddress());
                              return Behaviors.<String>ignore();
                            }))
                .withMessageExtractor(new HashCodeMessageExtractor<String>(1)))
        .tell(new ShardingEnvelope<>("a b@c/d", "start"));

    paths.expectMessage(TIMEOUT, "/system/sharding/Probe/0/a+b%40c%2Fd");
    assertExists(
        system
            .classicSystem()
            .actorSelection("/system/sharding/*Coordinator/singleton/coordinator"));
  }

  @Test
  void aRepeatedMessageToATerminatedActorCancelsItsTimer() {
    TestProbe<String> receiver = TestProbe.create(system);
    try (var scheduler =
        new CoalescingScheduler(system.settings().config(), NoLogging.getInstance(), Thread::new)) {
      Cancellable timer =
          scheduler.scheduleWithFixedDelay(
              Duration.ZERO,
              Duration.ofMillis(200),
              Adapter.toClassic(receiver.ref()),
              "tick",
              system.executionContext(),
              ActorRef.noSender());
      receiver.expectMessage(TIMEOUT, "tick");

      receiver.stop();

      await().atMost(TIMEOUT).until(timer::isCancelled);
    }
  }

  @Test
  void aRegionStillReportsAnUnexpectedChangeOfShard() throws IOException {
    try (InputStream bytecode = ShardRegion.class.getResourceAsStream("ShardRegion.class")) {
      String constants = new String(bytecode.readAllBytes(), StandardCharsets.ISO_8859_1);
      assertThat(constants.contains("Unexpected change of shard")).isTrue();
    }
  }

  private static void assertExists(ActorSelection actor) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(actor.resolveOne(Duration.ofSeconds(5))).succeedsWithin(TIMEOUT));
  }
}
