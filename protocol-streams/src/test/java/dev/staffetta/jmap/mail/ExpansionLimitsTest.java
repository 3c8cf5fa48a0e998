package dev.staffetta.jmap.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A short request that stands for a great deal of work is refused before the work is done. */
class ExpansionLimitsTest {
  private static final String PART = "{'partId': '1'}";

  @AutoClose private final JmapAccountFixture account = new JmapAccountFixture();

  @Test
  void aBodyValueCountsOnceForEveryPartThatNamesIt() {
    String value = "a".repeat(1_000_000);
    assertThat(create(2, value).at("/created/e/size").asLong()).isGreaterThan(2_000_000);
    assertThat(create(1000, value).at("/notCreated/e/type").asText()).isEqualTo("tooLarge");
  }

  @Test
  void aMessageHasNoMorePartsThanTheParserReads() {
    assertThat(create(1499, "a").at("/created/e/id").isTextual()).isTrue();
    assertThat(create(1500, "a").at("/notCreated/e/type").asText()).isEqualTo("tooLarge");
  }

  private JsonNode create(int parts, String value) {
    String arguments =
        "{'create': {'e': {'mailboxIds': {'%s': true}, 'bodyStructure': {'subParts': [%s]}, 'bodyValues': {'1': {'value': '%s'}}}}}"
            .formatted(
                JmapMailIds.ofFolder(account.folder("INBOX").number()),
                String.join(",", Collections.nCopies(parts, PART)),
                value);
    return account.call("Email/set", arguments.replace('\'', '"'));
  }

  @Test
  void aLongSearchTextIsRefusedBeforeItIsSplit() {
    assertThatThrownBy(
            () ->
                account.call(
                    "Email/query", "{\"filter\": {\"text\": \"" + "a ".repeat(5000) + "\"}}"))
        .hasMessageContaining("8192 characters");
  }

  @Test
  void headerPropertiesAreCounted() {
    String names =
        IntStream.rangeClosed(0, 100)
            .mapToObj(i -> "\"header:X" + i + "\"")
            .collect(Collectors.joining(","));
    for (String list : List.of("properties", "bodyProperties")) {
      assertThat(account.error("Email/get", "{\"ids\": [], \"" + list + "\": [" + names + "]}"))
          .isEqualTo("requestTooLarge");
    }
  }

  @Test
  void theReferencesOfACallShareOneLimit() {
    String references =
        IntStream.range(0, 2000)
            .mapToObj(i -> "'#a" + i + "': {'resultOf': 'c', 'name': 'Core/echo', 'path': '/a/*'}")
            .collect(Collectors.joining(","));
    JsonNode responses =
        account.request(
            "[['Core/echo', {'a': ["
                + "[],".repeat(1000)
                + "[]]}, 'c'], ['Core/echo', {"
                + references
                + "}, 'd']]");
    assertThat(responses.at("/1/1/type").asText()).isEqualTo("requestTooLarge");
  }

  @Test
  void oneRequestReadsALimitedAmountOfBlobs() {
    try (JmapAccountFixture small = new JmapAccountFixture(UnaryOperator.identity(), 100_000)) {
      String blob =
          "'B" + small.put("INBOX", "Subject: a\n\n" + "a".repeat(90_000)).substring(1) + "'";
      String using = "'urn:ietf:params:jmap:mail', 'urn:ietf:params:jmap:blob'";
      for (String call :
          List.of(
              "['Email/parse', {'accountId': 'ACCOUNT', 'properties': ['size'], 'blobIds': ["
                  + blob
                  + "]}, 'c']",
              "['Blob/get', {'accountId': 'ACCOUNT', 'properties': ['digest:sha'], 'ids': ["
                  + blob
                  + "]}, 'c']",
              "['Blob/upload', {'accountId': 'ACCOUNT', 'create': {'b': {'data': [{'blobId': "
                  + blob
                  + ", 'offset': 90000}]}}}, 'c']",
              "['Email/set', {'accountId': 'ACCOUNT', 'create': {'e': {'mailboxIds': {'F1': true}, 'bodyStructure': {'type': 'message/rfc822', 'blobId': "
                  + blob
                  + "}}}}, 'c']")) {
        JsonNode responses = small.request(using, Collections.nCopies(12, call).toString());
        assertThat(responses.get(10).toString()).as(call).doesNotContainIgnoringCase("tooLarge");
        assertThat(responses.get(11).toString()).as(call).containsIgnoringCase("tooLarge");
      }
    }
  }

  @Test
  void theAdvertisedAttachmentLimitIsTheRealOne() {
    try (JmapAccountFixture small = new JmapAccountFixture(UnaryOperator.identity(), 1_000_000)) {
      int limit =
          MailCapability.MAIL
              .accountProperties(small.settings())
              .get("maxSizeAttachmentsPerEmail")
              .asInt();
      assertThat(attach(small, limit / 2, limit - limit / 2).at("/created/e/size").asInt())
          .isBetween(850_000, 1_000_000);
      assertThat(attach(small, limit / 2, limit - limit / 2 + 1).at("/notCreated/e/type").asText())
          .isEqualTo("tooLarge");
    }
  }

  private static JsonNode attach(JmapAccountFixture account, int... sizes) {
    List<String> parts =
        IntStream.of(sizes)
            .mapToObj(
                size ->
                    "{'blobId': 'B"
                        + account.put("INBOX", "\n" + "a".repeat(size)).substring(1)
                        + "_1'}")
            .toList();
    return account.call(
        "Email/set",
        ("{'create': {'e': {'mailboxIds': {'F1': true}, 'attachments': " + parts + "}}}")
            .replace('\'', '"'));
  }
}
