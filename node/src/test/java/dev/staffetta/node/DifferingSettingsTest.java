package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("release")
class DifferingSettingsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path data;

  @Test
  void statusAndAMetricReportADifferenceUntilItIsCorrected() throws Exception {
    String common =
        """
        staffetta.store.partitions = 1
        staffetta.cluster.settings-may-differ = [imap]
        """;
    AtomicReference<String> second =
        new AtomicReference<>(
            """
            staffetta.mailboxes.undelete.retention = 0s
            staffetta.imap.autologout = 1h
            staffetta.accounts.passwords.threads = 7
            """);
    try (TestCluster cluster =
        TestCluster.start(data, 2, node -> common + (node == 2 ? second.get() : ""))) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(TestCli.on(data, "status").output())
                    .containsOnlyOnce("nodes differ in")
                    .contains("mailboxes.undelete.retention: 14d on node1; 0s on node2");
                assertThat(metricsAfterStatus(cluster.node(1).node()))
                    .contains("staffetta_settings_differing 1.0");
              });

      cluster.stop(2);
      second.set("staffetta.mailboxes.undelete.retention = 336h");
      cluster.start(2);

      await().atMost(TIMEOUT).until(() -> TestCli.on(data, "secrets", "status").exitCode() == 0);
      assertThatOnlyInstalledSecretsMeetAnExpectation();
      assertThat(TestCli.on(data, "status").output()).doesNotContain("nodes differ in");
      assertThat(metricsAfterStatus(cluster.node(1).node()))
          .contains("staffetta_settings_differing 0.0");
    }
  }

  private void assertThatOnlyInstalledSecretsMeetAnExpectation() {
    String notInstalled =
        TestCli.run("secrets", "generate", data.resolve("new").toString())
            .output()
            .replaceAll("(?s).*--expect (\\S+).*", "$1");
    TestCli unmet = TestCli.on(data, "secrets", "status", "--expect", notInstalled);
    assertThat(unmet.exitCode()).isOne();
    assertThat(unmet.output()).contains("node2 does not use " + notInstalled.replace(",", ", "));

    String installed =
        TestCli.on(data, "secrets", "status", "--json")
            .output()
            .replaceAll("(?s).*adminTokens\\W+(\\w+).*", "$1");
    assertThat(TestCli.on(data, "secrets", "status", "--expect", installed).exitCode()).isZero();
  }

  /** A status request compares at once, where the node's own timer would take a minute. */
  private static String metricsAfterStatus(Node node) throws Exception {
    get(node, "/v1/status");
    return get(node, "/metrics");
  }

  private static String get(Node node, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(node.adminUrl().resolve(path))
            .header("Authorization", "Bearer " + node.token())
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }
}
