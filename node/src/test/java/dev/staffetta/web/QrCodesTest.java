package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class QrCodesTest {
  @Test
  void theCodeMatchesThatOfAnotherEncoder() throws IOException {
    String uri =
        "otpauth://totp/example.com%3Aanna%40example.com"
            + "?secret=JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP&issuer=example.com";
    try (InputStream file = getClass().getResourceAsStream("/qr-code.txt")) {
      String expected = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(QrCodes.rows(uri)).isEqualTo(expected.lines().toList());
    }
  }

  @Test
  void textThatIsTooLongHasNoCode() {
    assertThat(QrCodes.rows("a".repeat(3000))).isEmpty();
  }
}
