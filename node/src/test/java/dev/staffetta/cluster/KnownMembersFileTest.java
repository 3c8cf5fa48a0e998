package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.NodeAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersFileTest {
  private static final NodeAddress A = new NodeAddress("a.example.com", 1);
  private static final NodeAddress B = new NodeAddress("2001:db8::1", 2);
  private static final NodeAddress C = new NodeAddress("c.example.com", 3);

  @TempDir private Path directory;

  @Test
  void theLastAddressOfEachMemberSurvivesARestart() {
    KnownMembersFile members = KnownMembersFile.load(directory);
    assertThat(members.addresses()).isEmpty();
    members.recordPresent(Map.of("a", A));
    members.recordPresent(Map.of("b", B));
    members.recordPresent(Map.of("a", C));
    assertThat(KnownMembersFile.load(directory).addresses()).containsExactly(C, B);
  }

  @Test
  void aRemovedNodeStaysForgottenAfterARestart() {
    KnownMembersFile members = KnownMembersFile.load(directory);
    members.recordPresent(Map.of("a", A, "b", B));
    members.forget(Set.of("a"));
    assertThat(KnownMembersFile.load(directory).addresses()).containsExactly(B);
  }

  @Test
  void theOldestAreForgotten() {
    KnownMembersFile members = KnownMembersFile.load(directory);
    members.recordPresent(Map.of("oldest", A));
    Map<String, NodeAddress> many = new LinkedHashMap<>();
    for (int i = 0; i < 40; i++) {
      many.put("node" + i, new NodeAddress("host" + i, 1));
    }
    members.recordPresent(many);
    assertThat(KnownMembersFile.load(directory).addresses()).hasSize(32).doesNotContain(A);
  }

  @Test
  void aDamagedLineIsPassedOver() throws Exception {
    Files.writeString(directory.resolve("members"), "rubbish\nb nowhere\na a.example.com:1\n");
    assertThat(KnownMembersFile.load(directory).addresses()).containsExactly(A);
  }
}
