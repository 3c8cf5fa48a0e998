package dev.staffetta.imap.session;

import static dev.staffetta.imap.ImapFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.imap.ImapFixture;
import dev.staffetta.imap.framing.ImapFrame;
import org.junit.jupiter.api.Test;

/** A client cannot take memory from others that its connection does not use. */
final class ImapSessionWeightTest {
  private final ImapFixture fixture = new ImapFixture();

  @Test
  void onlyAClientThatHasLoggedInNeedsRoomForAParsedCommand() {
    ImapFrame line = new ImapFrame.Line(bytes("a SEARCH" + " 1".repeat(4000)));
    var connection = fixture.connect();
    assertThat(ImapSessionWeight.ofFrame(connection.state(), line)).isLessThan(32 << 10);
    connection.send(bytes("a LOGIN alice@example.com secret\r\n"));
    assertThat(ImapSessionWeight.ofFrame(connection.state(), line)).isGreaterThan(256 << 10);
  }

  @Test
  void theLinesOfARejectedCommandDoNotAddUp() {
    var connection = fixture.connect();
    connection.send(bytes("a LOGIN {1+}\r\nx {1+}\r\n"));
    assertThat(ImapSessionWeight.isWithinCommand(connection.state())).isTrue();
    connection.send(bytes("y" + "z".repeat(50_000) + " {1+}\r\n"));
    assertThat(connection.state().reading()).isInstanceOf(RejectedCommandSkipper.class);
    assertThat(ImapSessionWeight.isWithinCommand(connection.state())).isFalse();
  }
}
