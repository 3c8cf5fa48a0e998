package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.text.Normalizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class UnicodeTest {
  @Test
  void ordinaryTextIsConvertedAsTheJdkDoes() {
    assertThat(Unicode.toLowerCase("ΟΔΟΣ İ")).isEqualTo("οδος i\u0307");
    assertThat(Unicode.toUpperCase("Straße ".repeat(100))).isEqualTo("STRASSE ".repeat(100));
    assertThat(Unicode.normalize("e\u0301".repeat(1000), Normalizer.Form.NFC))
        .isEqualTo("é".repeat(1000));
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void longRunsTakeLinearTimeAndLoseNothing() {
    int count = 1_000_000;
    assertThat(Unicode.toLowerCase("Σ".repeat(count))).isEqualTo("σ".repeat(count));
    assertThat(Unicode.toUpperCase("ß".repeat(count))).hasSize(2 * count);
    assertThat(
            Unicode.normalize("\u0301".repeat(count) + "\u0316".repeat(count), Normalizer.Form.NFC))
        .hasSize(2 * count);
  }

  @Test
  void aDomainMayBeginWithAnyNumberOfDots() {
    assertThat(DomainName.normalize(".".repeat(100_000) + "É"))
        .isEqualTo(".".repeat(100_000) + "xn--9ca");
  }
}
