package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.IDN;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdnaEncoderTest {
  /** The current examples of Unicode's UTS 46. */
  @ParameterizedTest
  @CsvSource({
    "faß.example, xn--fa-hia.example",
    "FAß.Example, xn--fa-hia.Example",
    "faẞ.example, xn--fa-hia.example",
    "mail.Übergröße.example, mail.xn--bergre-fta7pwb.example",
    "βόλος.example, xn--nxasmm1c.example",
    "ΒΌΛΟΣ.example, xn--nxasmq6b.example",
    "نامه\u200cای.example, xn--mgba3gch31f060k.example",
    "ශ්\u200dරී.example, xn--10cl1a0b660p.example",
    "exam\u200dple.example, example.example",
  })
  void distinctCharactersStayDistinct(String written, String ascii) {
    assertThat(IdnaEncoder.toAscii(written)).isEqualTo(ascii);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bücher",
        "ü",
        "他们为什么不说中文",
        "почемужеонинеговорятпорусски",
        "a-š-b",
        "日本語テスト",
        "💩",
        "žx-1"
      })
  void punycodeMatchesTheJdkForOtherCharacters(String label) {
    assertThat("xn--" + IdnaEncoder.punycode(label))
        .isEqualTo(IDN.toASCII(label, IDN.ALLOW_UNASSIGNED));
  }

  @Test
  void overlongLabelIsRejected() {
    assertThatThrownBy(() -> IdnaEncoder.toAscii("ß".repeat(10_000) + ".example"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> IdnaEncoder.toAscii("ß" + "a".repeat(60) + ".example"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
