package dev.staffetta.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.model.MailAddress;
import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key of the Sender Rewriting Scheme, on a real store. */
class SrsKeysTest {
  private static final MailAddress CAROL = new MailAddress("carol", "far.example");
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final String CONFIGURED = "0123456789abcdef";

  @Test
  void allNodesUseOneGeneratedKeyUnlessOneIsConfigured(@TempDir Path directory) {
    MailAddress issued;
    try (Store store = TestStores.at(directory).open()) {
      assertThat(rewritten(new SrsKeys("", store, () -> false).forForwarding()))
          .as("before finalization")
          .isEqualTo(CAROL);
      SrsKeys idle = new SrsKeys("", store, () -> true);
      assertThat(original(idle, new MailAddress("SRS0=aaaaaa=aa=far.example=carol", "example.com")))
          .isEmpty();

      CompletionStage<SrsRewriter> rival = new SrsKeys("", store, () -> true).forForwarding();
      issued = rewritten(new SrsKeys("", store, () -> true).forForwarding());

      assertThat(rewritten(rival)).isEqualTo(issued);
      assertThat(original(idle, issued)).contains(CAROL);
    }
    try (Store store = TestStores.at(directory).open()) {
      assertThat(original(new SrsKeys("", store, () -> true), issued)).contains(CAROL);

      SrsKeys configured = new SrsKeys(CONFIGURED, store, () -> true);
      MailAddress earlier = new SrsRewriter(CONFIGURED).rewritten(CAROL, "example.com", NOW);
      assertThat(rewritten(configured.forForwarding())).isEqualTo(earlier);
      assertThat(original(configured, earlier)).contains(CAROL);
      assertThat(original(configured, issued)).isEmpty();
    }
  }

  private static MailAddress rewritten(CompletionStage<SrsRewriter> srs) {
    return TestStores.await(srs).rewritten(CAROL, "example.com", NOW);
  }

  private static Optional<MailAddress> original(SrsKeys keys, MailAddress address) {
    return TestStores.await(keys.forDecoding(List.of(address))).original(address, NOW);
  }
}
