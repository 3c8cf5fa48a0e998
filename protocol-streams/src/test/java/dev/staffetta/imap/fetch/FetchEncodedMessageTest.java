package dev.staffetta.imap.fetch;

import static dev.staffetta.imap.fetch.FetchFixture.section;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.imap.fetch.FetchItem.BodySection;
import dev.staffetta.imap.fetch.FetchItem.Partial;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A message/rfc822 in base64 or quoted-printable, as some programs attach them: its sections are
 * those of the message whose envelope BODYSTRUCTURE shows.
 */
class FetchEncodedMessageTest {
  private static final String HEADER = "Subject: in = out\r\nFrom: bob@example.org\r\n\r\n";

  private final FetchFixture mailbox = new FetchFixture();

  @AfterEach
  void close() {
    mailbox.close();
  }

  private void put(String encoding, String body) {
    mailbox.put(
        "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\ntext\r\n--b\r\n"
            + "Content-Type: message/rfc822\r\nContent-Transfer-Encoding: "
            + encoding
            + "\r\n\r\n"
            + body
            + "\r\n--b--\r\n");
  }

  private static String base64(String message) {
    return Base64.getMimeEncoder().encodeToString(message.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Covers sizes below and above the prefetch limit. */
  @ParameterizedTest
  @ValueSource(ints = {1, 200, 100_000})
  void headerAndTextAreThoseOfTheDecodedMessage(int lines) throws Exception {
    String text = "Subject: not this\r\n".repeat(lines);
    put("base64", base64(HEADER + text));
    assertThat(mailbox.fetch(section("2.HEADER"), section("2.TEXT")))
        .isEqualTo(
            "* 1 FETCH (BODY[2.HEADER] {%d}\r\n%s BODY[2.TEXT] {%d}\r\n%s)\r\n"
                .formatted(HEADER.length(), HEADER, text.length(), text));
    assertThat(
            mailbox.fetch(
                section("2.HEADER.FIELDS (subject)"), section("2.HEADER.FIELDS.NOT (subject)")))
        .contains("{21}\r\nSubject: in = out\r\n\r\n")
        .contains("{25}\r\nFrom: bob@example.org\r\n\r\n");
  }

  @Test
  void theEnvelopeIsOfTheSameHeader() throws Exception {
    put("quoted-printable", "Subject: in =3D out\r\n\r\ncaf=E9");
    assertThat(mailbox.fetch(Attribute.BODYSTRUCTURE)).contains("\"in = out\"");
    assertThat(mailbox.fetch(section("2.HEADER"))).contains("{21}\r\nSubject: in = out\r\n\r\n)");
    assertThat(mailbox.fetch(section("2.TEXT"))).contains("{4}\r\ncaf\u00e9)");
    // Fetched as a part, it stays encoded; BODYSTRUCTURE gives the encoding.
    assertThat(mailbox.fetch(section("2"))).contains("Subject: in =3D out");
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 300_000})
  void aPartialCountsDecodedOctetsAndNulIsReplaced(int size) throws Exception {
    put("base64", base64("A: b\r\n\r\n\0" + "x".repeat(size)));
    BodySection text = section("2.TEXT");
    assertThat(mailbox.fetch(new BodySection(text.section(), Optional.of(new Partial(0, 3)), true)))
        .isEqualTo("* 1 FETCH (BODY[2.TEXT]<0> {3}\r\n?xx)\r\n");
  }

  @Test
  void aMessageWithoutTextHasAHeaderAlone() throws Exception {
    put("base64", base64("A: b"));
    assertThat(mailbox.fetch(section("2.HEADER"), section("2.TEXT")))
        .isEqualTo("* 1 FETCH (BODY[2.HEADER] {4}\r\nA: b BODY[2.TEXT] {0}\r\n)\r\n");
  }

  /** A part's bytes match its BODYSTRUCTURE (RFC 9051 9, body-type-msg). */
  @ParameterizedTest
  @ValueSource(strings = {"base64", "quoted-printable"})
  void itsPartsAreThoseOfTheDecodedMessage(String encoding) throws Exception {
    String inner =
        """
        Subject: in
        Content-Type: multipart/mixed; boundary=i

        --i

        first
        --i
        Content-Type: image/png
        Content-Transfer-Encoding: base64

        AFBORw0K
        --i--
        """
            .replace("\n", "\r\n");
    put(encoding, encoding.equals("base64") ? base64(inner) : inner.replace("=", "=3D"));
    assertThat(mailbox.fetch(Attribute.BODY))
        .contains(
            " ((\"TEXT\" \"PLAIN\" (\"CHARSET\" \"us-ascii\") NIL NIL \"7BIT\" 5 1)"
                + "(\"IMAGE\" \"PNG\" NIL NIL NIL \"BASE64\" 8) \"MIXED\") ");
    assertThat(mailbox.fetch(section("2.1"), section("2.2"), section("2.3")))
        .isEqualTo(
            "* 1 FETCH (BODY[2.1] {5}\r\nfirst BODY[2.2] {8}\r\nAFBORw0K BODY[2.3] NIL)\r\n");
    assertThat(mailbox.fetch(section("2.2.MIME"))).contains("{62}\r\nContent-Type: image/png\r\n");
    Optional<Partial> stretch = Optional.of(new Partial(1, 3));
    assertThat(
            mailbox.fetch(
                new BodySection(section("2.1").section(), stretch, true),
                new FetchItem.Binary(List.of(2, 2), stretch, true),
                new FetchItem.BinarySize(List.of(2, 2)),
                new FetchItem.BinarySize(List.of(2, 1))))
        .isEqualTo(
            "* 1 FETCH (BODY[2.1]<1> {3}\r\nirs BINARY[2.2]<1> {3}\r\nPNG"
                + " BINARY.SIZE[2.2] 6 BINARY.SIZE[2.1] 5)\r\n");
  }

  /** The inner message can be fetched as header and text, or whole in its encoded form. */
  @Test
  void anEncodedMessageMayContainAnother() throws Exception {
    String deepest = base64("Subject: deepest\r\n\r\ndown\0here");
    put(
        "base64",
        base64(
            "Content-Type: message/rfc822\r\nContent-Transfer-Encoding: base64\r\n\r\n" + deepest));
    assertThat(mailbox.fetch(Attribute.BODY)).contains("\"deepest\"");
    assertThat(mailbox.fetch(section("2.1.1"), section("2.1.TEXT"), section("2.1.HEADER")))
        .isEqualTo(
            "* 1 FETCH (BODY[2.1.1] {%d}\r\n%s BODY[2.1.TEXT] {9}\r\ndown?here"
                    .formatted(deepest.length(), deepest)
                + " BODY[2.1.HEADER] {20}\r\nSubject: deepest\r\n\r\n)\r\n");
  }

  /** Too long to parse, so it is a single part for the client to decode. */
  @Test
  void aLongEncodedMessageHasOneOpaquePart() throws Exception {
    String message = base64("Subject: long\r\n\r\n" + "x".repeat(60_000));
    put("base64", message);
    assertThat(mailbox.fetch(Attribute.BODY))
        .contains("\"long\"")
        .contains(
            "(\"APPLICATION\" \"OCTET-STREAM\" NIL NIL NIL \"BASE64\" " + message.length() + ")");
    assertThat(mailbox.fetch(section("2.1"))).contains(message);
  }
}
