package dev.staffetta.smtp.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class LineTruncatorTest {
  @Test
  void onlyOverlongTextIsTruncatedAndAtACharacterBoundary() {
    for (String character : new String[] {"x", "\u00e9", "\u20ac", "\ud83d\udce7"}) {
      int octets = character.getBytes(StandardCharsets.UTF_8).length;
      String whole = character.repeat(LineTruncator.MAX_OCTETS / octets);
      assertThat(LineTruncator.truncate(whole)).isEqualTo(whole);
      assertThat(LineTruncator.truncate(whole + character)).isEqualTo(whole);
      assertThat(LineTruncator.truncate(character.repeat(100_000))).isEqualTo(whole);
    }
  }

  @Test
  void aRemoteReplyIsTruncatedToOneLine() {
    RemoteReply reply = new RemoteReply(451, "4.3.0", "\u20ac".repeat(1000));
    assertThat(reply.text().getBytes(StandardCharsets.UTF_8).length)
        .isLessThanOrEqualTo(LineTruncator.MAX_OCTETS);
  }
}
