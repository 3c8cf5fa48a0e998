package dev.staffetta.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvitationServiceTest {
  @TempDir private Path data;
  @TempDir private Path machine;

  @Test
  void anInvitationFromBeforeARotationFetchesNothing() throws Exception {
    try (InvitingNode inviter = new InvitingNode(data)) {
      String earlier = inviter.invite();
      Files.writeString(data.resolve("cluster-key"), "the new key");

      assertThatThrownBy(() -> join(earlier)).isInstanceOf(SetupException.class);
      assertThat(machine.resolve("cluster-key")).doesNotExist();

      join(inviter.invite());
      assertThat(machine.resolve("cluster-key")).hasContent("the new key");
    }
  }

  private void join(String invitation) throws SetupException {
    new InvitationClient(Invitation.parse(invitation))
        .join(
            new NodeSetupOptions(
                "node",
                machine,
                "",
                "",
                List.of(),
                "127.0.0.1",
                false,
                0,
                List.of(),
                Optional.empty(),
                FilterChoices.NONE));
  }
}
