package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("release")
class RolledBackNodeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path data;
  @TempDir private Path elsewhere;

  @Test
  void aRolledBackNodeStopsWithAdviceAndNoAcknowledgedMailIsLost() throws Exception {
    try (TestCluster cluster = TestCluster.start(data, 3, "staffetta.store.partitions = 2")) {
      TestNode.await(cluster.node(1).directory().addDomain(TestNode.DOMAIN));
      cluster.node(1).addAccount(TestNode.ALICE, TestNode.PASSWORD);
      awaitHealthy();
      cluster.stop(2);
      copy(data.resolve("node2"), elsewhere.resolve("snapshot"));
      cluster.start(2);
      awaitHealthy();
      cluster.stop(3);
      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> append(cluster.node(1)));
      cluster.close();
      Files.move(data.resolve("node2"), elsewhere.resolve("latest"));
      Files.move(elsewhere.resolve("snapshot"), data.resolve("node2"));

      assertThatThrownBy(() -> cluster.start(2, 3))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining("the data of node2 was rolled back")
          .hasMessageContaining("Move " + data.resolve("node2") + " away");

      Files.move(data.resolve("node2"), elsewhere.resolve("refused"));
      cluster.start(1, 2, 3);
      awaitHealthy();
      try (ImapClient imap = logIn(cluster.node(2))) {
        assertThat(imap.ok("SELECT INBOX").untagged())
            .anyMatch(line -> line.matches("\\* [1-9]\\d* EXISTS"));
      }
    }
  }

  private void awaitHealthy() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> TestCli.on(data, "status"), status -> status.exitCode() == 0);
  }

  private static void append(TestNode node) throws IOException {
    try (ImapClient imap = logIn(node)) {
      imap.append("INBOX", "", "Subject: a\r\n\r\nb\r\n".getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static ImapClient logIn(TestNode node) throws IOException {
    ImapClient imap = new ImapClient(node.port(ListenerService.IMAP), TIMEOUT);
    imap.login(TestNode.ALICE, TestNode.PASSWORD);
    return imap;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
