package dev.staffetta.cluster;

import static org.awaitility.Awaitility.await;

import dev.staffetta.config.ClusterSettings.FailureDetection;
import dev.staffetta.sharding.ActorClusterFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pekko's own timers never fire here, so all gossip and heartbeats are the ticker's. */
@Tag("release")
class ClusterTickerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(1500);

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final AtomicBoolean hasRaftTraffic = new AtomicBoolean(true);

  @AfterEach
  void stop() {
    systems.forEach(ActorClusterFixture::stop);
  }

  @Test
  void aSettledClusterSendsHeartbeatsOnlyWithoutRaftTraffic() {
    ActorSystem<Void> first = start("node1");
    ActorSystem<Void> second = start("node2");
    ActorClusterFixture.join(first, first);
    ActorClusterFixture.join(second, first);
    Address peer = Cluster.get(second).selfAddress();
    var detectors = Cluster.get(first).failureDetector();

    // Any heartbeat creates the peer's detector again.
    await()
        .atMost(TIMEOUT)
        .during(PAUSE)
        .until(
            () -> {
              boolean hadHeartbeat = detectors.isMonitoring(peer);
              detectors.remove(peer);
              return !hadHeartbeat;
            });
    hasRaftTraffic.set(false);

    await().atMost(TIMEOUT).until(() -> detectors.isMonitoring(peer));
  }

  private ActorSystem<Void> start(String name) {
    ActorSystem<Void> system =
        ActorClusterFixture.start(
            name,
            "pekko.cluster.gossip-interval = 1h",
            "pekko.cluster.failure-detector.heartbeat-interval = 1h");
    systems.add(system);
    WitnessedFailureDetector.register(
        system,
        new WitnessedFailureDetector.StoreEvidence(
            (node, time) -> hasRaftTraffic.get(), (node, time) -> false));
    ClusterTicker.start(
        system, new FailureDetection(Duration.ofMillis(200), PAUSE, PAUSE, Duration.ZERO));
    return system;
  }
}
