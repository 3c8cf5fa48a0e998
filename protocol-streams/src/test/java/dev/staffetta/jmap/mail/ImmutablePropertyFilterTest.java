package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RFC 8620 5.3: a client may send a whole Email object as its patch. */
class ImmutablePropertyFilterTest {
  private final JmapAccountFixture alice = new JmapAccountFixture();
  private final String id =
      alice.put(
          "INBOX",
          """
          From: "Zo\u00eb" <zoe@example.com>
          To: alice@example.com
          Date: Thu, 30 Oct 2014 14:12:00 +0800
          Subject: one
          X-Note: a
          Content-Type: multipart/mixed; boundary=b

          --b

          hello there
          --b
          Content-Type: image/png; name=a.png
          Content-Transfer-Encoding: base64

          iVBORw0KGgo=
          --b--
          """);

  @AfterEach
  void close() {
    alice.close();
  }

  private ObjectNode get(String arguments) {
    return (ObjectNode)
        alice
            .call("Email/get", "{\"ids\": [\"%s\"]%s}".formatted(id, arguments))
            .get("list")
            .get(0);
  }

  private JsonNode update(JsonNode patch) {
    return alice.call("Email/set", "{\"update\": {\"%s\": %s}}".formatted(id, patch));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ", \"fetchAllBodyValues\": true, \"maxBodyValueBytes\": 5",
        ", \"bodyProperties\": [\"partId\", \"headers\", \"header:Content-Type\"], \"properties\":"
            + " [\"bodyStructure\", \"attachments\", \"headers\", \"header:x-note:asText:all\","
            + " \"header:To:asGroupedAddresses\", \"header:none\"]"
      })
  void anUpdateMayRepeatUnchangedImmutableProperties(String asked) {
    ObjectNode whole = get(asked);
    whole.putObject("keywords").put("$seen", true);
    JsonNode answer = update(whole);
    assertThat(answer.get("notUpdated").isNull()).as("%s", answer).isTrue();
    assertThat(get("").get("keywords")).isEqualTo(json("{\"$seen\": true}"));
  }

  @Test
  void changedImmutablePropertiesAreRejectedByName() {
    ObjectNode whole = get(", \"fetchTextBodyValues\": true");
    whole.put("subject", "two").putObject("keywords").put("$seen", true);
    whole.withObject("/bodyValues/1").put("value", "hello");
    whole.withArray("/textBody").removeAll();
    whole.putNull("header:X-Note").putNull("header:From:asDate");
    JsonNode answer = update(whole);
    assertThat(answer.at("/notUpdated/" + id + "/type").asText()).isEqualTo("invalidProperties");
    assertThat(answer.at("/notUpdated/" + id + "/properties"))
        .containsExactlyInAnyOrder(
            json("\"subject\""),
            json("\"bodyValues\""),
            json("\"textBody\""),
            json("\"header:X-Note\""),
            json("\"header:From:asDate\""));
    assertThat(get("").get("keywords")).isEmpty();
  }
}
