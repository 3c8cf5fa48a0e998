package dev.staffetta.nemesis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of which one port is blocked does not keep two healthy nodes out of the cluster. The
 * blocked node is node1, which wins a tie because it has the lowest address.
 */
@Tag("cluster")
@Tag("release")
class BlockedStoreIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

  /** Longer than it takes to mark down a member whose store is unreachable. */
  private static final Duration STABLE_TIME = Duration.ofSeconds(30);

  private static final byte[] MESSAGE = "Subject: test\r\n\r\nHello.\r\n".getBytes(US_ASCII);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private ProcessCluster cluster;
  private ScenarioContext context;

  @BeforeEach
  void start() throws Exception {
    cluster = ProcessCluster.of(ServerProcess.repository(), directory, List.of());
    context = ScenarioContext.set(cluster, 3, Accounts.inEachPartition(1), System.out::println);
    await().atMost(LIMIT).until(cluster::isWhole);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void theHealthyNodesReplaceAnUnreachableNodeThatJoinedWhileOneWasDown() throws Exception {
    cluster.cutRequests(2, 1);
    cluster.cutRequests(3, 1);
    await().atMost(LIMIT).until(() -> cluster.countInLog(1, "can connect to its store") > 0);
    // This also leaves the logs of node1 behind, so that it cannot be elected.
    awaitStableService(2, 3);

    cluster.process(3).kill();
    await().atMost(LIMIT).until(() -> cluster.countInLog(2, "until its store can reach") > 0);
    cluster.process(3).launch();

    awaitStableService(2, 3);
  }

  @Test
  void theHealthyNodesReplaceTheOnlyMemberIfItCannotConnectToTheirStores() throws Exception {
    for (int node : List.of(3, 2)) {
      cluster.process(node).signal("TERM");
      assertThat(cluster.process(node).awaitEnd(LIMIT)).isTrue();
    }
    cluster.cutRequests(1, 2);
    cluster.cutRequests(1, 3);

    cluster.process(2).launch();
    await().atMost(LIMIT).until(() -> cluster.countInLog(2, "joins again") > 0);
    cluster.process(3).launch();

    awaitStableService(2, 3);
    // Node3 may join once, before its store has heard from node2.
    assertThat(cluster.countInLog(1, "Marking node3 down"))
        .as("the healthy nodes do not take turns joining node1")
        .isLessThanOrEqualTo(1);
  }

  @Test
  void theHealthyNodesReplaceTheOnlyMemberIfItsActorsAreCutOff() throws Exception {
    for (int node : List.of(3, 2)) {
      cluster.process(node).signal("TERM");
      assertThat(cluster.process(node).awaitEnd(LIMIT)).isTrue();
    }
    cluster.cutActors(1);

    cluster.process(2).launch();
    await().atMost(LIMIT).until(() -> cluster.countInLog(2, "check cluster.actors.port") > 0);
    cluster.process(3).launch();

    awaitStableService(2, 3);
  }

  @Test
  void theOnlyMemberKeepsServingIfTheActorsOfBothOthersAreCutOff() throws Exception {
    for (int node : List.of(3, 2)) {
      cluster.process(node).signal("TERM");
      assertThat(cluster.process(node).awaitEnd(LIMIT)).isTrue();
      cluster.cutActors(node);
    }

    cluster.process(2).launch();
    cluster.process(3).launch();

    await().atMost(LIMIT).until(() -> cluster.countInLog(3, "check cluster.actors.port") > 0);
    awaitStableService(1);
    assertThat(cluster.countInLog(1, "joins again")).isZero();
  }

  private void awaitStableService(int... nodes) {
    await()
        .pollInterval(Duration.ofSeconds(1))
        .during(STABLE_TIME)
        .atMost(LIMIT.plus(STABLE_TIME))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              for (int node : nodes) {
                appendToEachPartition(node);
              }
            });
  }

  private void appendToEachPartition(int node) throws IOException {
    for (String account : context.accounts()) {
      try (ImapClient imap = new ImapClient(cluster.process(node).ports().imap(), REPLY_TIMEOUT)) {
        imap.login(account, context.scene().password());
        imap.append("INBOX", "", MESSAGE);
      }
    }
  }
}
