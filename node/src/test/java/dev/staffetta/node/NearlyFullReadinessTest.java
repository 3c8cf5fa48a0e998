package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.store.api.DiskState;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a load balancer learns from nodes whose disks are nearly full. */
@Tag("cluster")
@Tag("release")
class NearlyFullReadinessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String FEW_PARTITIONS =
      "staffetta { store.partitions = 2, domains.check-interval = 0s }\n";
  private static final String NEARLY_FULL = "staffetta.store.disk.refuse-below-bytes = 1000T\n";

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void aNearlyFullNodeIsReadyUnlessAnotherHasRoom(@TempDir Path data) throws Exception {
    Set<Integer> full = new HashSet<>(Set.of(2));
    try (TestCluster cluster =
        TestCluster.start(data, 2, n -> FEW_PARTITIONS + (full.contains(n) ? NEARLY_FULL : ""))) {
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  status(cluster.node(2), "/ready?reading=true") == 200
                      && status(cluster.node(2), "/ready") == 503);
      assertThat(status(cluster.node(1), "/ready")).isEqualTo(200);

      cluster.close();
      full.add(1);
      cluster.start(1, 2);

      for (TestNode node : cluster.nodes()) {
        assertThat(node.store().diskState()).isEqualTo(DiskState.NEARLY_FULL);
        await().atMost(TIMEOUT).until(() -> status(node, "/ready") == 200);
      }
    }
  }

  private int status(TestNode node, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(node.node().adminUrl().resolve(path)).build();
    return http.send(request, BodyHandlers.discarding()).statusCode();
  }
}
