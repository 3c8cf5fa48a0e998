package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages that a client composes from texts and blobs (RFC 8621 4.6). */
class EmailCreationTest {
  private final JmapAccountFixture alice = new JmapAccountFixture();

  @AfterEach
  void close() {
    alice.close();
  }

  private JsonNode get(String id, String properties) {
    return alice
        .call("Email/get", "{\"ids\": [\"" + id + "\"], \"properties\": " + properties + "}")
        .get("list")
        .path(0);
  }

  private String id(String folder) {
    return "F" + alice.folder(folder).number();
  }

  @Test
  void aDraftIsMadeOfTextsAndBlobs() {
    String other =
        alice.put(
            "INBOX",
            """
            Subject: picture
            Content-Type: image/png; name="tea.png"
            Content-Transfer-Encoding: base64

            iVBORw0KGgo=
            """);
    String blob = get(other, "[\"textBody\"]").get("textBody").get(0).get("blobId").asText();
    JsonNode answer =
        alice.call(
            "Email/set",
            """
            {"create": {"k1": {
              "mailboxIds": {"%s": true},
              "keywords": {"$draft": true, "$seen": true},
              "from": [{"name": "Zo\u00eb, the first", "email": "alice@example.com"}],
              "to": [{"name": "Joe \\"J\\" Bloggs", "email": "joe@example.com"}, {"email": "x@example.com"}],
              "subject": "Schöne Grüße an alle, die das lesen und sich daran freuen, und noch mehr",
              "header:X-Note:asText": "first",
              "textBody": [{"partId": "a", "type": "text/plain"}],
              "htmlBody": [{"partId": "b", "type": "text/html"}],
              "attachments": [{"blobId": "%s", "type": "image/png", "name": "Tee – 1.png"}],
              "bodyValues": {"a": {"value": "Hello\\n-- \\nZo\u00eb\\n"}, "b": {"value": "<p>Hello</p>"}}}}}
            """
                .formatted(id("Drafts"), blob));
    assertThat(answer.get("notCreated").isNull()).as("%s", answer).isTrue();
    JsonNode created = answer.get("created").get("k1");
    assertThat(created.get("size").asLong()).isPositive();
    JsonNode mail =
        get(
            created.get("id").asText(),
            "[\"from\", \"to\", \"subject\", \"threadId\", \"keywords\", \"mailboxIds\","
                + " \"attachments\", \"textBody\", \"htmlBody\", \"header:x-note\", \"sentAt\","
                + " \"messageId\"]");
    assertThat(mail.get("threadId")).isEqualTo(created.get("threadId"));
    assertThat(mail.get("from"))
        .isEqualTo(json("[{\"name\": \"Zo\u00eb, the first\", \"email\": \"alice@example.com\"}]"));
    assertThat(mail.get("to").get(0).get("name").asText()).isEqualTo("Joe \"J\" Bloggs");
    assertThat(mail.get("subject").asText())
        .isEqualTo("Schöne Grüße an alle, die das lesen und sich daran freuen, und noch mehr");
    assertThat(mail.get("keywords")).isEqualTo(json("{\"$draft\": true, \"$seen\": true}"));
    assertThat(mail.get("mailboxIds").has(id("Drafts"))).isTrue();
    assertThat(mail.get("sentAt").isNull()).isFalse();
    assertThat(mail.get("messageId").size()).isEqualTo(1);
    JsonNode attachment = mail.get("attachments").get(0);
    assertThat(attachment.get("name").asText()).isEqualTo("Tee – 1.png");
    assertThat(attachment.get("size").asInt()).isEqualTo(8);
    JsonNode values =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\""
                    + created.get("id").asText()
                    + "\"], \"properties\": [\"bodyValues\"], \"fetchAllBodyValues\": true}")
            .get("list")
            .get(0)
            .get("bodyValues");
    assertThat(values).hasSize(2);
    assertThat(values.iterator().next().get("value").asText()).isEqualTo("Hello\n-- \nZo\u00eb\n");
    String whole =
        alice.memory().content(alice.folder("Drafts"), 1).decodeString(StandardCharsets.UTF_8);
    assertThat(whole.lines()).allMatch(line -> line.length() <= 998);
  }

  /** Text round-trips exactly, and non-text parts have no charset (RFC 8621 4.1.4). */
  @Test
  void bodyValuesRoundTripExactly() {
    JsonNode created =
        alice
            .call(
                "Email/set",
                """
                {"create": {
                  "open": {"mailboxIds": {"F1": true}, "textBody": [{"partId": "a"}],
                    "bodyValues": {"a": {"value": "two\\nlines"}}},
                  "ended": {"mailboxIds": {"F1": true}, "textBody": [{"partId": "a"}],
                    "attachments": [{"partId": "b", "type": "application/json"}],
                    "bodyValues": {"a": {"value": "two\\nlines\\n"}, "b": {"value": "{}"}}}}}
                """)
            .get("created");
    JsonNode mails =
        alice
            .call(
                "Email/get",
                """
                {"ids": ["%s", "%s"], "properties": ["bodyValues", "attachments"],
                 "bodyProperties": ["charset", "size"], "fetchTextBodyValues": true}
                """
                    .formatted(created.at("/open/id").asText(), created.at("/ended/id").asText()))
            .get("list");
    assertThat(mails.findValuesAsText("value")).containsExactly("two\nlines", "two\nlines\n");
    assertThat(mails.at("/1/attachments")).isEqualTo(json("[{\"charset\": null, \"size\": 2}]"));
  }

  @Test
  void anInvalidEmailIsRejectedWithTheOffendingProperty() {
    JsonNode answer =
        alice.call(
            "Email/set",
            """
            {"create": {
              "none": {"subject": "x"},
              "twice": {"mailboxIds": {"F1": true}, "from": [], "header:From": " x"},
              "lines": {"mailboxIds": {"F1": true}, "header:X-A": " a\\nBcc: all@example.com"},
              "blob": {"mailboxIds": {"F1": true}, "attachments": [{"blobId": "Bnone"}]},
              "form": {"mailboxIds": {"F1": true}, "header:From:asDate": "2026-01-02T03:04:05Z"},
              "here": {"mailboxIds": {"F999": true}, "subject": "x"}}}
            """);
    JsonNode not = answer.get("notCreated");
    assertThat(answer.get("created").isNull()).isTrue();
    assertThat(not.get("none").get("properties")).isEqualTo(json("[\"mailboxIds\"]"));
    assertThat(not.get("twice").get("type").asText()).isEqualTo("invalidProperties");
    assertThat(not.get("lines").get("properties")).isEqualTo(json("[\"header:X-A\"]"));
    assertThat(not.get("blob").get("type").asText()).isEqualTo("blobNotFound");
    assertThat(not.get("blob").get("notFound")).isEqualTo(json("[\"Bnone\"]"));
    assertThat(not.get("form").get("type").asText()).isEqualTo("invalidProperties");
    assertThat(not.get("here").get("properties")).isEqualTo(json("[\"mailboxIds\"]"));
  }

  @Test
  void anInvalidBodyIsRejectedWithTheOffendingProperties() {
    JsonNode not =
        alice
            .call(
                "Email/set",
                """
                {"create": {
                  "twice": {"mailboxIds": {"F1": true}, "bodyStructure": {"partId": "a"},
                    "textBody": [{"partId": "a"}], "attachments": []},
                  "part": {"mailboxIds": {"F1": true}, "textBody": [{"partId": "a"}],
                    "bodyValues": {"a": {"value": "x", "isTruncated": true}}}}}
                """)
            .get("notCreated");
    assertThat(not.at("/twice/properties")).isEqualTo(json("[\"textBody\", \"attachments\"]"));
    assertThat(not.at("/part/properties")).isEqualTo(json("[\"bodyValues/a/isTruncated\"]"));
  }

  @Test
  void headerFieldsAreWrittenInStandardSyntax() {
    JsonNode created =
        alice.call(
            "Email/set",
            """
            {"create": {"a": {"mailboxIds": {"%s": true}, "header:X-Raw:all": ["a", " b"],
              "cc": [{"name": "Joe Bloggs", "email": "joe@example.com"}],
              "header:List-Help:asURLs": ["https://a.example", "mailto:b@example.com"]}}}
            """
                .formatted(id("Drafts")));
    JsonNode mail =
        get(
            created.at("/created/a/id").asText(),
            "[\"header:X-Raw:all\", \"header:Cc\", \"header:List-Help\"]");
    assertThat(mail.get("header:X-Raw:all")).isEqualTo(json("[\" a\", \" b\"]"));
    assertThat(mail.get("header:Cc").asText()).isEqualTo(" \"Joe Bloggs\" <joe@example.com>");
    // RFC 2369 2 divides them by commas.
    assertThat(mail.get("header:List-Help").asText())
        .isEqualTo(" <https://a.example>,\r\n <mailto:b@example.com>");
  }

  /** An attached part is listed in {@code attachments}, whatever its type. */
  @Test
  void aPartCreatedAsAnAttachmentIsReturnedAsAnAttachment() {
    String other = alice.put("INBOX", "Content-Type: image/png\n\nx\n");
    String blob = get(other, "[\"textBody\"]").at("/textBody/0/blobId").asText();
    JsonNode answer =
        alice.call(
            "Email/set",
            """
            {"create": {"a": {"mailboxIds": {"F1": true}, "header:MIME-Version": "1.0",
              "textBody": [{"partId": "t"}], "bodyValues": {"t": {"value": "text"}},
              "attachments": [{"blobId": "%s", "type": "text/plain"},
                {"blobId": "%s", "type": "image/png"},
                {"blobId": "%s", "type": "image/png", "disposition": "inline"},
                {"blobId": "%s", "type": "image/gif", "header:Content-Disposition": "inline"}]}}}
            """
                .formatted(blob, blob, blob, blob));
    assertThat(answer.get("notCreated").isNull()).as("%s", answer).isTrue();
    JsonNode mail =
        get(
            answer.at("/created/a/id").asText(),
            "[\"attachments\", \"textBody\", \"hasAttachment\", \"header:MIME-Version:all\"]");
    assertThat(mail.get("attachments").findValuesAsText("type"))
        .containsExactly("text/plain", "image/png");
    assertThat(mail.get("textBody").findValuesAsText("type"))
        .containsExactly("text/plain", "image/png", "image/gif");
    assertThat(mail.get("hasAttachment").booleanValue()).isTrue();
    assertThat(mail.get("header:MIME-Version:all")).hasSize(1);
  }
}
