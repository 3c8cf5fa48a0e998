package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.ClusterStatus.NodeStatus;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.sharding.NodeNames;
import dev.staffetta.store.Store;
import dev.staffetta.store.identity.SingleNodeRecovery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A cluster is recovered from its last node, and then the others return. */
@Tag("cluster")
@Tag("release")
class RecoveryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String FEW_PARTITIONS = "staffetta.store.partitions = 2\n";

  @TempDir private Path data;

  @Test
  void aNodeWithOldDataIsRefusedAndJoinsOnceTheDataIsRemoved() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.staffetta.cluster.DivergedHistoryCheck");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (TestCluster cluster = TestCluster.start(data, 3, FEW_PARTITIONS)) {
      awaitReplicasEverywhere(cluster);
      TestNode.await(cluster.node(1).directory().addDomain("example.com"));
      cluster.close();
      assertThat(SingleNodeRecovery.recover(data.resolve("node1/store")).lost()).isEmpty();

      // Nodes 2 and 3 are a quorum of the old cluster, and the recovered node is down.
      cluster.start(2, 3);
      cluster.start(1);
      assertThat(members(cluster.node(1))).containsExactly("node1");
      assertThat(TestNode.await(cluster.node(1).directory().domains())).contains("example.com");
      assertThat(log.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .anyMatch(line -> line.startsWith("node2 at ") && line.contains("has old data"));
      cluster.stop(2);
      cluster.stop(3);
      assertThatThrownBy(() -> cluster.start(2))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining("has old data")
          .hasMessageContaining("Stop node2, move its data directory away");

      delete(data.resolve("node2"));
      cluster.start(2);
      await()
          .atMost(TIMEOUT)
          .until(() -> members(cluster.node(1)).equals(List.of("node1", "node2")));
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void theLastNodeReportsTheMissingNodesAndServesMetrics() throws Exception {
    try (TestCluster cluster = TestCluster.start(data, 3, FEW_PARTITIONS)) {
      awaitReplicasEverywhere(cluster);
      Store store = cluster.node(1).node().store();
      await().atMost(TIMEOUT).until(() -> store.monitor().lastHeard().size() == 2);
      cluster.close();
      Node left = Node.begin(cluster.settings(1, data, FEW_PARTITIONS));
      try {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(this::assertOthersAreMissing);
      } finally {
        left.stop();
      }
    }
  }

  private void assertOthersAreMissing() throws Exception {
    ClusterStatus status = AdminJson.read(get("v1/status"), ClusterStatus.class);
    assertThat(status.nodes())
        .extracting(NodeStatus::name, NodeStatus::state, node -> node.lastHeard().isPresent())
        .containsExactly(
            tuple("node1", "starting", false),
            tuple("node2", "down", true),
            tuple("node3", "down", true));
    assertThat(status.partitions())
        .hasSize(2)
        .allMatch(partition -> partition.state().equals("no leader"))
        .allMatch(partition -> partition.replicas().size() == 3);
    assertThat(get("metrics")).contains("staffetta_store_partitions_leaderless 2.0");
  }

  /** Fetches a page from a node that is still starting. */
  private String get(String page) throws Exception {
    URI url = URI.create(Files.readString(data.resolve("node1/admin-url")).strip());
    String token = Files.readString(data.resolve("admin-token")).strip();
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve("/" + page))
            .header("Authorization", "Bearer " + token)
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }

  private static void awaitReplicasEverywhere(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      Store store = node.node().store();
      await()
          .atMost(TIMEOUT)
          .until(() -> store.status().stream().allMatch(p -> p.peers().size() == 3));
    }
  }

  private static List<String> members(TestNode node) {
    return StreamSupport.stream(
            Cluster.get(node.node().system()).state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .map(NodeNames::of)
        .sorted()
        .toList();
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
