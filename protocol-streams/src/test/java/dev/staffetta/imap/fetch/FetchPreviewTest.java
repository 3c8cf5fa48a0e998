package dev.staffetta.imap.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.imap.fetch.FetchItem.Attribute;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** PREVIEW in responses (RFC 8970 3.2). */
class FetchPreviewTest {
  private final FetchFixture mailbox = new FetchFixture();

  @AfterEach
  void close() {
    mailbox.close();
  }

  @Test
  void aNonAsciiPreviewIsSentAsALiteral() throws Exception {
    mailbox.put(ByteString.fromString("A: b\r\n\r\nGr\u00fc\u00dfe, \"Bob\"\r\n"));
    mailbox.put("A: b\r\n\r\nHi \"Bob\"\r\n");
    assertThat(mailbox.fetchBytes(Attribute.PREVIEW).utf8String())
        .isEqualTo(
            """
            * 1 FETCH (PREVIEW {14}\r
            Gr\u00fc\u00dfe, "Bob")\r
            * 2 FETCH (PREVIEW "Hi \\"Bob\\"")\r
            """);
  }

  /** Never NIL, which would say that there may be one later. */
  @Test
  void aMessageWithoutTextHasAnEmptyPreview() throws Exception {
    mailbox.put("Content-Type: image/png\r\n\r\nabc");
    mailbox.put("Content-Type: text/plain\r\n\r\n");
    assertThat(mailbox.fetch(Attribute.PREVIEW))
        .isEqualTo("* 1 FETCH (PREVIEW \"\")\r\n* 2 FETCH (PREVIEW \"\")\r\n");
  }

  /** A newsletter's style sheet is longer than the read-ahead for small messages. */
  @Test
  void wordsAreFoundBehindALongStyleSheet() throws Exception {
    String style = "<style>" + "p { color: red }\r\n".repeat(3000) + "</style>";
    mailbox.put("Content-Type: text/html\r\n\r\n" + style + "<p>News</p>" + "x".repeat(200_000));
    assertThat(mailbox.fetch(Attribute.PREVIEW, Attribute.UID))
        .isEqualTo("* 1 FETCH (PREVIEW \"News " + "x".repeat(195) + "\" UID 1)\r\n");
  }
}
