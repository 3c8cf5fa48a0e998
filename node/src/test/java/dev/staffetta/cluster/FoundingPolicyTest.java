package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.SettingsLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoundingPolicyTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final String ONE_SEED = "seed-nodes = [\"127.0.0.1:10071\"]";
  private static final String TWO_SEEDS = "seed-nodes = [\"127.0.0.1:10071\", \"127.0.0.1:20071\"]";
  private static final String KEY = ", shared-key = true";

  @TempDir private Path data;

  @Test
  void aNodeConfiguredBySetupCreatesAClusterOnlyWithItsOneTimePermit() throws Exception {
    FoundingPolicy policy = policy("setup.conf", ONE_SEED + KEY);
    assertThat(policy.objection(List.of(), LONG).orElseThrow()).contains("setup --join");

    Files.createFile(data.resolve(FoundingPolicy.PERMIT));
    assertThat(policy.objection(List.of(), Duration.ZERO)).isEmpty();

    policy.usePermit();
    assertThat(policy.objection(List.of(), LONG)).isPresent();
  }

  @Test
  void aMachineThatJoinedAtTheFirstSeedsAddressNeverFounds() throws Exception {
    assertThat(policy("setup.conf", TWO_SEEDS + KEY).objection(List.of(), LONG)).isPresent();
  }

  @Test
  void setupSettingsAreRecognizedUnderAnotherFileName() throws Exception {
    assertThat(policy("own.conf", ONE_SEED + KEY).objection(List.of(), LONG)).isPresent();
    assertThat(
            policy("own.conf", ONE_SEED + KEY + ", founding = ALLOWED").objection(List.of(), LONG))
        .isEmpty();
  }

  @Test
  void aFirstSeedConfiguredByHandFoundsUnlessItsClusterIsKnownToExist() throws Exception {
    FoundingPolicy policy = policy("own.conf", TWO_SEEDS + KEY);
    assertThat(policy.objection(List.of(), Duration.ZERO)).isEmpty();
    assertThat(policy.objection(List.of(new NodeAddress("127.0.0.1", 20_071)), LONG)).isPresent();
    assertThat(policy("own.conf", TWO_SEEDS + ", founding = NEVER").objection(List.of(), LONG))
        .isPresent();
  }

  @Test
  void aSoleSeedWithCertificatesListensForItsClusterFirst() throws Exception {
    FoundingPolicy policy =
        policy("own.conf", ONE_SEED + ", tls { certificate = c, key = k, ca = a }");
    assertThat(policy.objection(List.of(), Duration.ofSeconds(10))).isPresent();
    assertThat(policy.objection(List.of(), Duration.ofSeconds(15))).isEmpty();
  }

  private FoundingPolicy policy(String included, String cluster) throws Exception {
    Files.writeString(
        data.resolve(included),
        """
        staffetta {
          node.data-directory = "%s"
          store.raft.port = 10072
          cluster { actors.port = 10071, %s }
        }
        """
            .formatted(data, cluster));
    Path file = data.resolve("staffetta.conf");
    Files.writeString(file, "include required(\"" + included + "\")\n");
    return new FoundingPolicy(SettingsLoader.load(file));
  }
}
