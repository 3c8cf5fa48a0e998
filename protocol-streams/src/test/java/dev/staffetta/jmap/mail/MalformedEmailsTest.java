package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Malformed messages from real clients can all be read safely. */
class MalformedEmailsTest {
  private static final String ALL =
      "[\"subject\", \"from\", \"sentAt\", \"messageId\", \"references\", \"preview\","
          + " \"hasAttachment\", \"textBody\", \"htmlBody\", \"attachments\", \"bodyValues\","
          + " \"bodyStructure\", \"headers\", \"threadId\"]";

  private final JmapAccountFixture alice = new JmapAccountFixture();

  @AfterEach
  void close() {
    alice.close();
  }

  private JsonNode get(String id) {
    JsonNode list =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\"%s\"], \"properties\": %s, \"fetchAllBodyValues\": true}"
                    .formatted(id, ALL))
            .get("list");
    assertThat(list).hasSize(1);
    return list.get(0);
  }

  /** Adds a message given as one char per octet. */
  private String putOctets(String text) {
    ByteString bytes =
        ByteString.fromArray(text.replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    long uid =
        alice.memory().put(alice.folder("INBOX"), bytes, Set.of(), JmapAccountFixture.RECEIVED);
    return JmapMailIds.of(
        alice.memory().view(alice.folder("INBOX")).messages().find(uid).orElseThrow().content());
  }

  @Test
  void aMessageWithoutAHeaderHasItsTextBody() {
    JsonNode mail = get(alice.put("INBOX", "\nonly text\n"));
    for (String none : new String[] {"subject", "from", "sentAt", "messageId", "references"}) {
      assertThat(mail.get(none).isNull()).as(none).isTrue();
    }
    assertThat(mail.get("headers")).isEmpty();
    assertThat(mail.get("preview").textValue()).isEqualTo("only text");
    assertThat(mail.at("/bodyValues/1/value").textValue()).isEqualTo("only text\n");
    assertThat(get(alice.put("INBOX", "")).get("preview").textValue()).isEmpty();
  }

  @Test
  void declaredCharsetsAreUsedAndMissingOnesAreGuessed() {
    JsonNode latin =
        get(
            putOctets(
                """
                Subject: Gr\u00fc\u00dfe
                From: =?iso-8859-15?Q?Ren=E9_=A4?= <rene@example.com>
                Content-Type: text/plain; charset=iso-8859-15
                Content-Transfer-Encoding: quoted-printable

                5 =A4 f=FCr dich
                """));
    assertThat(latin.get("subject").textValue()).isEqualTo("Gr\u00fc\u00dfe");
    assertThat(latin.at("/from/0/name").textValue()).isEqualTo("Ren\u00e9 \u20ac");
    assertThat(latin.at("/bodyValues/1/value").textValue()).isEqualTo("5 \u20ac f\u00fcr dich\n");
    assertThat(latin.at("/bodyValues/1/isEncodingProblem").booleanValue()).isFalse();
    JsonNode unknown =
        get(
            putOctets(
                """
                Subject: =?no-such?Q?x=FC?= =?utf-8?B?4oK?=
                Content-Type: text/plain; charset=no-such

                plain \u00fc
                """));
    assertThat(unknown.get("subject").isTextual()).isTrue();
    assertThat(unknown.at("/bodyValues/1/value").textValue()).startsWith("plain ");
    assertThat(unknown.at("/bodyValues/1/isEncodingProblem").booleanValue()).isTrue();
  }

  @Test
  void malformedDatesAndMessageIdsAreNull() {
    JsonNode mail =
        get(
            alice.put(
                "INBOX",
                """
                Date: yesterday at 25:99
                Message-ID: not one
                From: @@@,,;<
                Subject: a
                  b

                """));
    assertThat(mail.get("sentAt").isNull()).isTrue();
    assertThat(mail.get("messageId").isNull()).isTrue();
    assertThat(mail.get("from").isArray()).isTrue();
    assertThat(mail.get("subject").textValue()).isEqualTo("a  b");
    assertThat(
            get(alice.put("INBOX", "Date: Tue, 1 Jan 2019 10:00 EST (noon)\n\n"))
                .get("sentAt")
                .textValue())
        .isEqualTo("2019-01-01T10:00:00-05:00");
  }

  @Test
  void aThousandPartsAreAThousandAttachments() {
    StringBuilder text = new StringBuilder("Content-Type: multipart/mixed; boundary=b\n\n");
    for (int i = 0; i < 1000; i++) {
      text.append("--b\nContent-Type: image/png; name=\"")
          .append(i)
          .append(".png\"\nContent-Disposition: attachment\nContent-Transfer-Encoding: base64\n\n")
          .append("iVBORw==\n");
    }
    JsonNode mail = get(alice.put("INBOX", text + "--b--\n"));
    assertThat(mail.get("hasAttachment").booleanValue()).isTrue();
    assertThat(mail.get("attachments")).hasSize(1000);
    assertThat(mail.at("/attachments/999/name").textValue()).isEqualTo("999.png");
    assertThat(mail.at("/attachments/999/size").intValue()).isEqualTo(4);
  }

  /** A 1 MB header requested under many names is refused before the whole response is built. */
  @Test
  void headerPropertiesThatWouldExhaustMemoryAreRejected() {
    String id = alice.put("INBOX", "X-abcdef: " + "long ".repeat(180_000) + "\n\n");
    List<String> properties = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      StringBuilder name = new StringBuilder("\"header:x-");
      for (int position = 0; position < 6; position++) {
        name.append((char) ((i >> position & 1) == 0 ? 'a' + position : 'A' + position));
      }
      properties.add(name + "\"");
    }
    assertThat(
            alice.error(
                "Email/get",
                "{\"ids\": [\"%s\"], \"properties\": [%s]}"
                    .formatted(id, String.join(", ", properties))))
        .isEqualTo("requestTooLarge");
    assertThat(
            alice.error(
                "Email/get",
                "{\"ids\": [\"%s\"], \"properties\": [\"bodyStructure\"], \"bodyProperties\": [%s]}"
                    .formatted(id, String.join(", ", properties))))
        .isEqualTo("requestTooLarge");
    assertThat(get(id).get("headers")).hasSize(1);
  }

  @Test
  void anAttachedMessageIsForwardedUnchanged() {
    String inner = alice.put("INBOX", "Subject: inner\n\nG\u00e4rten\n");
    String blob =
        alice
            .call("Email/get", "{\"ids\": [\"" + inner + "\"], \"properties\": [\"blobId\"]}")
            .at("/list/0/blobId")
            .textValue();
    JsonNode answer =
        alice.call(
            "Email/set",
            """
            {"create": {"f": {"mailboxIds": {"F1": true}, "subject": "=?literally?=", "to": null,
              "textBody": [{"partId": "1", "type": "text/plain", "blobId": null, "size": null}],
              "bodyValues": {"1": {"value": "see below"}},
              "attachments": [{"partId": null, "blobId": "%s", "type": "message/rfc822",
                "name": "inner.eml", "disposition": "attachment", "cid": null, "size": 12}]}}}
            """
                .formatted(blob));
    assertThat(answer.get("notCreated").isNull()).as("%s", answer).isTrue();
    JsonNode mail = get(answer.at("/created/f/id").textValue());
    assertThat(mail.get("subject").textValue()).isEqualTo("=?literally?=");
    assertThat(mail.get("attachments")).hasSize(1);
    JsonNode parsed =
        alice.call(
            "Email/parse",
            "{\"blobIds\": [%s], \"fetchTextBodyValues\": true}"
                .formatted(mail.at("/attachments/0/blobId")));
    JsonNode forwarded = parsed.get("parsed").iterator().next();
    assertThat(forwarded.get("subject").textValue()).isEqualTo("inner");
    assertThat(forwarded.at("/bodyValues/1/value").textValue()).isEqualTo("G\u00e4rten\n");
    assertThat(alice.memory().content(alice.folder("INBOX"), 2).utf8String())
        .contains("Content-Transfer-Encoding: 8bit\r\n\r\nSubject: inner\r\n\r\nG\u00e4rten\r\n");
  }

  @Test
  void theInnerPartsOfABase64EncodedMessageCanBeParsedAndDownloaded() {
    String inner =
        """
        Subject: in
        Content-Type: multipart/mixed; boundary=i

        --i

        one
        --i
        Content-Transfer-Encoding: base64

        dHdv
        --i--
        """;
    String encoded =
        Base64.getMimeEncoder().encodeToString(inner.getBytes(StandardCharsets.US_ASCII));
    String id =
        alice.put(
            "INBOX",
            "Content-Type: multipart/mixed; boundary=b\n\n--b\n\ntext\n--b\n"
                + "Content-Type: message/rfc822\nContent-Transfer-Encoding: base64\n\n"
                + encoded.replace("\r\n", "\n")
                + "\n--b--\n");
    JsonNode attachment =
        alice
            .call(
                "Email/get", "{\"ids\": [\"%s\"], \"properties\": [\"attachments\"]}".formatted(id))
            .at("/list/0/attachments/0");
    JsonNode parsed =
        alice
            .call(
                "Email/parse",
                "{\"blobIds\": [%s], \"properties\": [\"subject\", \"textBody\"]}"
                    .formatted(attachment.get("blobId")))
            .at("/parsed/" + attachment.get("blobId").textValue());
    assertThat(parsed.get("subject").textValue()).isEqualTo("in");
    assertThat(parsed.get("textBody")).hasSize(2);
    for (int i = 0; i < 2; i++) {
      assertThat(alice.blob(parsed.at("/textBody/" + i + "/blobId").textValue()))
          .isEqualTo(i == 0 ? "one" : "two");
    }
  }

  @Test
  void aBlobThatIsNotAMessageIsNotParsable() {
    String id =
        alice.put(
            "INBOX",
            """
            Content-Type: multipart/mixed; boundary=b

            --b
            Content-Type: image/gif

            GIF89a
            a: b
            --b
            Content-Type: application/octet-stream

            From bob Thu Jan 1 10:00:00 2026
            Subject: old

            --b
            Content-Type: text/plain

            --b--
            """);
    JsonNode parts = get(id).get("bodyStructure").get("subParts");
    JsonNode answer =
        alice.call(
            "Email/parse",
            "{\"blobIds\": [%s, %s, %s], \"properties\": [\"subject\"]}"
                .formatted(parts.at("/0/blobId"), parts.at("/1/blobId"), parts.at("/2/blobId")));
    assertThat(answer.get("notParsable"))
        .containsExactly(parts.at("/0/blobId"), parts.at("/2/blobId"));
    assertThat(answer.get("parsed")).hasSize(1);
    assertThat(answer.get("notFound").isNull()).isTrue();
  }

  @Test
  void anUpdateMayRepeatUnchangedPropertiesButNotNameAnUnknownMailbox() {
    String id = alice.put("INBOX", "Subject: one\n\n");
    String whole =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\"%s\"], \"properties\": [\"blobId\", \"threadId\", \"size\","
                        .formatted(id)
                    + " \"receivedAt\", \"mailboxIds\", \"keywords\"]}")
            .at("/list/0")
            .toString()
            .replace("\"keywords\":{}", "\"keywords\":{\"$seen\":true}");
    JsonNode answer = alice.call("Email/set", "{\"update\": {\"%s\": %s}}".formatted(id, whole));
    assertThat(answer.get("notUpdated").isNull()).as("%s", answer).isTrue();
    JsonNode missing =
        alice.call(
            "Email/set",
            "{\"update\": {\"%s\": {\"mailboxIds/F2\": true, \"mailboxIds/F99\": true}}}"
                .formatted(id));
    assertThat(missing.at("/notUpdated/" + id + "/properties")).isEqualTo(json("[\"mailboxIds\"]"));
    assertThat(alice.memory().view(alice.folder("Archive")).messages().isEmpty()).isTrue();
  }

  /** RFC 5322 2.2.3: unfolding takes the line end and nothing else. */
  @Test
  void aSubjectThatIsFoldedAtATabKeepsItsWordsApart() {
    assertThat(get(alice.put("INBOX", "Subject: one\n\ttwo\u0007\n\n")).get("subject").textValue())
        .isEqualTo("one\ttwo");
  }

  /** RFC 8621 4.1.4: any part may say its charset. */
  @Test
  void aNonTextPartHasACharsetOnlyIfItDeclaresOne() {
    JsonNode mail =
        get(alice.put("INBOX", "Content-Type: application/xml; charset=utf-8\n\n<a/>\n"));
    assertThat(mail.at("/bodyStructure/charset").textValue()).isEqualTo("utf-8");
    mail = get(alice.put("INBOX", "Content-Type: application/xml\n\n<a/>\n"));
    assertThat(mail.at("/bodyStructure/charset").isNull()).isTrue();
  }
}
