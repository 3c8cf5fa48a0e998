package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What RFC 8620 and 8621 say of arguments that only some clients use. */
class UncommonArgumentsTest {
  private final JmapAccountFixture alice = new JmapAccountFixture();

  @AfterEach
  void close() {
    alice.close();
  }

  private static String quoted(String text) {
    return text.replace('\'', '"');
  }

  private JsonNode create(String properties) {
    return alice.call(
        "Email/set", quoted("{'create': {'a': {'mailboxIds': {'F1': true}, " + properties + "}}}"));
  }

  private JsonNode get(String id, String arguments) {
    return alice
        .call("Email/get", quoted("{'ids': ['" + id + "'], " + arguments + "}"))
        .at("/list/0");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      textBlock =
          """
          Email/query         | 'sort': 'subject'
          Email/query         | 'sort': {'property': 'subject'}
          Email/query         | 'sort': [{'property': 'subject', 'isAscending': 'no'}]
          Email/query         | 'filter': {'operator': 'AND', 'conditions': {}}
          Mailbox/query       | 'filter': {'operator': 'AND', 'conditions': 'x'}
          Mailbox/query       | 'filter': {'operator': 'AND'}
          Mailbox/query       | 'filter': {'name': 1}
          Mailbox/query       | 'filter': {'hasAnyRole': 'yes'}
          Mailbox/query       | 'filter': {'isSubscribed': null}
          Mailbox/query       | 'filter': {'parentId': true}
          Email/get           | 'ids': [], 'maxBodyValueBytes': -5
          Email/get           | 'ids': [], 'maxBodyValueBytes': '1'
          Email/get           | 'ids': [], 'maxBodyValueBytes': 1.5
          Email/get           | 'ids': [], 'properties': ['header:From:asDate']
          Email/get           | 'ids': [], 'properties': ['header:List-Post:asAddresses']
          """)
  void argumentsOfAnotherTypeAreRefused(String method, String arguments) {
    assertThat(alice.error(method, quoted("{" + arguments + "}"))).isEqualTo("invalidArguments");
  }

  /** Some clients send {@code null} for every unset argument. */
  @Test
  void aNullArgumentMeansTheDefault() {
    String id = alice.put("INBOX", "Subject: a\n\nwhole text\n");
    JsonNode mail =
        get(
            id,
            "'properties': ['bodyValues'], 'bodyProperties': null, 'fetchTextBodyValues': true,"
                + " 'fetchHTMLBodyValues': null, 'maxBodyValueBytes': null");
    assertThat(mail.at("/bodyValues/1/value").textValue()).isEqualTo("whole text\n");
    assertThat(mail.at("/bodyValues/1/isTruncated").booleanValue()).isFalse();
    assertThat(
            alice
                .call(
                    "Email/query",
                    quoted(
                        "{'filter': null, 'sort': null, 'position': null, 'anchor': null, 'limit':"
                            + " null, 'calculateTotal': null, 'collapseThreads': null}"))
                .get("ids"))
        .hasSize(1);
  }

  @Test
  void subPartsOfALeafPartIsNullWhenRequested() {
    String id = alice.put("INBOX", "Subject: a\nList-Id: News <news.example.com>\n\ntext\n");
    JsonNode mail =
        get(
            id,
            "'properties': ['bodyStructure', 'header:List-Id:asAddresses'],"
                + " 'bodyProperties': ['type', 'subParts']");
    assertThat(mail.get("bodyStructure"))
        .isEqualTo(json(quoted("{'type': 'text/plain', 'subParts': null}")));
    // RFC 2919 defines this field, so that it may be had in any form (RFC 8621 4.1.2).
    assertThat(mail.at("/header:List-Id:asAddresses/0/name").textValue()).isEqualTo("News");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'keywords/$a/b': true", "'mailboxIds/F2/x': true"})
  void aPatchWithAnInvalidPathIsRejected(String patch) {
    String id = alice.put("INBOX", "Subject: a\n\n");
    JsonNode answer =
        alice.call("Email/set", quoted("{'update': {'" + id + "': {" + patch + "}}}"));
    assertThat(answer.at("/notUpdated/" + id + "/type").textValue()).isEqualTo("invalidPatch");
    assertThat(get(id, "'properties': ['keywords']").get("keywords")).isEmpty();
  }

  @Test
  void allImmutablePropertiesOfAnUpdateAreNamedAndNullClearsKeywords() {
    String id = alice.put("INBOX", "Subject: a\n\n", "\\Seen");
    JsonNode answer =
        alice.call(
            "Email/set",
            quoted(
                "{'update': {'"
                    + id
                    + "': {'bodyValues': {'1': {'value': 'b'}}, 'subject': 'b', 'size': 1}}}"));
    assertThat(answer.at("/notUpdated/" + id + "/properties"))
        .isEqualTo(json(quoted("['bodyValues', 'subject', 'size']")));
    alice.call("Email/set", quoted("{'update': {'" + id + "': {'keywords': null}}}"));
    assertThat(get(id, "'properties': ['keywords']").get("keywords")).isEmpty();
  }

  /** Invalid properties are named by their path in the request (RFC 8620 5.3, PatchObject). */
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      textBlock =
          """
          'textBody': [{'partId': 't', 'charset': 'utf-8'}] | textBody/0/charset
          'textBody': [{'partId': 'x'}] | textBody/0/partId
          'bodyStructure': {'partId': 't', 'size': 1} | bodyStructure/partId
          'header:X-A': 'a', 'bodyStructure': {'partId': 't', 'header:x-a': 'b'} | bodyStructure/header:x-a
          'bodyStructure': {'subParts': [{'partId': 't'}, {'partId': 't', 'headers': []}]} \
           | bodyStructure/subParts/1/headers
          'bodyStructure': {'partId': 't', 'type': 'text/plain', 'header:Content-Type': 'text/html'} \
           | bodyStructure/type
          'attachments': [{'partId': 't'}, {'partId': 't', 'cid': 'a b'}] | attachments/1/cid
          """)
  void anInvalidBodyPartIsRejectedWithTheOffendingProperty(String properties, String wrong) {
    JsonNode not =
        create("'bodyValues': {'t': {'value': 'text'}}, " + properties).at("/notCreated/a");
    assertThat(not.get("type").textValue()).isEqualTo("invalidProperties");
    assertThat(not.get("properties")).contains(json("\"" + wrong + "\""));
  }

  @Test
  void aBodyPartMayGiveItsContentTypeAsARawHeader() {
    JsonNode created =
        create(
            "'bodyValues': {'t': {'value': 'text'}}, 'bodyStructure':"
                + " {'header:Content-Type': 'multipart/report; report-type=x', 'subParts':"
                + " [{'partId': 't', 'header:Content-Type': 'text/plain; format=flowed;"
                + " charset=latin1'}]}");
    String id = created.at("/created/a/id").textValue();
    JsonNode structure =
        get(
                id,
                "'properties': ['bodyStructure', 'bodyValues'], 'fetchAllBodyValues': true,"
                    + " 'bodyProperties': ['type', 'charset', 'header:Content-Type:all']")
            .get("bodyStructure");
    assertThat(structure.get("type").textValue()).isEqualTo("multipart/report");
    assertThat(structure.get("header:Content-Type:all")).hasSize(1);
    assertThat(structure.at("/header:Content-Type:all/0").textValue()).contains("report-type");
    assertThat(structure.at("/subParts/0/charset").textValue()).isEqualTo("us-ascii");
    assertThat(structure.at("/subParts/0/header:Content-Type:all/0").textValue())
        .contains("flowed")
        .doesNotContain("latin1");
  }

  /** RFC 8620 5.6: with a mutable sort order, a message can move in from beyond {@code upToId}. */
  @Test
  void upToIdAppliesOnlyToASortByImmutableProperties() {
    String first = alice.put("INBOX", "Subject: a\n\n", "\\Flagged");
    String second = alice.put("INBOX", "Subject: b\n\n");
    String fixed = "'sort': [{'property': 'subject'}]";
    String byKeyword =
        "'sort': [{'property': 'hasKeyword', 'keyword': '$flagged', 'isAscending': false}]";
    String state =
        alice.call("Email/query", quoted("{" + byKeyword + "}")).get("queryState").textValue();
    String third = alice.put("INBOX", "Subject: c\n\n");
    alice.call("Email/set", quoted("{'update': {'" + first + "': {'keywords': {}}}}"));
    String since = ", 'upToId': '" + second + "', 'sinceQueryState': '" + state + "'}";
    JsonNode all = alice.call("Email/queryChanges", quoted("{" + byKeyword + since));
    assertThat(all.get("added").findValuesAsText("id")).containsExactlyInAnyOrder(first, third);
    JsonNode some = alice.call("Email/queryChanges", quoted("{" + fixed + since));
    assertThat(some.get("added").findValuesAsText("id")).containsExactly(first);
  }

  private JsonNode quota(String method, String arguments) {
    return alice
        .request(
            "'urn:ietf:params:jmap:quota', 'urn:ietf:params:jmap:mail'",
            "[['" + method + "', {'accountId': 'ACCOUNT'" + arguments + "}, '0']]")
        .at("/0/1");
  }

  /** RFC 9425 4: a quota is listed only if there is a limit and the client uses its data type. */
  @Test
  void aQuotaIsListedOnlyWithALimitAndTheMatchingCapability() {
    JsonNode before = quota("Quota/get", "");
    assertThat(before.get("list")).isEmpty();
    assertThat(before.get("notFound")).isEmpty();
    alice.limit(100_000);
    String since = ", 'sinceState': " + before.get("state");
    JsonNode created = quota("Quota/changes", since);
    assertThat(created.get("created")).isEqualTo(json("[\"storage\"]"));
    assertThat(quota("Quota/get", "").at("/list/0/hardLimit").intValue()).isEqualTo(100_000);
    alice.put("INBOX", "Subject: a\n\n");
    JsonNode updated = quota("Quota/changes", ", 'sinceState': " + created.get("newState"));
    assertThat(updated.get("updated")).isEqualTo(json("[\"storage\"]"));
    assertThat(updated.get("updatedProperties")).isEqualTo(json("[\"used\"]"));
    assertThat(quota("Quota/changes", ", 'sinceState': 'x'").get("type").textValue())
        .isEqualTo("cannotCalculateChanges");
    assertThat(
            alice
                .request(
                    "'urn:ietf:params:jmap:quota'",
                    "[['Quota/get', {'accountId': 'ACCOUNT', 'ids': ['storage']}, '0']]")
                .at("/0/1/notFound"))
        .isEqualTo(json("[\"storage\"]"));
  }

  @Test
  void quotaTypesFollowTheCapabilitiesOfTheRequest() {
    alice.limit(100_000);
    String filter = ", 'filter': {'type': 'ContactCard'}";
    assertThat(quota("Quota/get", "").at("/list/0/types")).containsExactly(json("\"Email\""));
    assertThat(quota("Quota/query", filter).get("ids")).isEmpty();
    JsonNode responses =
        alice.request(
            "'urn:ietf:params:jmap:quota', 'urn:ietf:params:jmap:contacts'",
            "[['Quota/get', {'accountId': 'ACCOUNT'}, '0'], ['Quota/query', {'accountId': 'ACCOUNT'"
                + filter
                + "}, '1']]");
    assertThat(responses.at("/0/1/list/0/types")).containsExactly(json("\"ContactCard\""));
    assertThat(responses.at("/1/1/ids")).hasSize(1);
  }

  private JsonNode blob(String sources) {
    return alice
        .request(
            "'urn:ietf:params:jmap:blob'",
            "[['Blob/upload', {'accountId': 'ACCOUNT', 'create': {'b': {'data': ["
                + sources
                + "]}}}, '0']]")
        .at("/0/1");
  }

  /** RFC 9404 4.1: an incomplete or ambiguous data source creates no blob. */
  @Test
  void blobUploadJoinsValidSourcesAndRejectsInvalidRangesAndData() {
    String whole = blob("{'data:asText': '0123456789'}").at("/created/b/id").asText();
    String part = "{'blobId': '" + whole + "', 'offset': %s, 'length': %s}";
    JsonNode made =
        blob(part.formatted(2, 3) + ", {'data:asBase64': 'YQ=='}, " + part.formatted(8, null));
    assertThat(alice.blob(made.at("/created/b/id").asText())).isEqualTo("234a89");
    assertThat(blob(part.formatted(10, 0)).at("/created/b/size").asInt(-1)).isZero();
    for (String wrong :
        new String[] {
          part.formatted(8, 3),
          part.formatted(11, null),
          part.formatted(-1, null),
          part.formatted("'1'", null),
          "{'data:asText': 'a', 'data:asBase64': 'YQ=='}",
          "{'data:asText': 1}",
          "{'data:asBase64': '?'}",
          "{}"
        }) {
      assertThat(blob(wrong).at("/notCreated/b/type").asText())
          .as(wrong)
          .isEqualTo("invalidProperties");
    }
  }

  /** RFC 9404 4.3: a creation id works as in any other call (RFC 8620 5.3). */
  @Test
  void blobLookupResolvesCreationIds() {
    JsonNode answer =
        alice
            .request(
                "'urn:ietf:params:jmap:blob', 'urn:ietf:params:jmap:mail'",
                "[['Blob/upload', {'accountId': 'ACCOUNT', 'create': {'b': {'data': []}}}, '0'],"
                    + " ['Blob/lookup', {'accountId': 'ACCOUNT', 'ids': ['#b', '#b', 'none'],"
                    + " 'typeNames': ['Email']}, '1']]")
            .at("/1/1");
    assertThat(answer.get("list").findValues("matchedIds"))
        .containsExactly(json("{\"Email\": []}"));
    assertThat(answer.get("notFound")).isEqualTo(json("[\"none\"]"));
  }

  /** RFC 9404 4.3: a type is available only if the request uses its capability. */
  @Test
  void mailIsNotLookedUpWithoutItsCapability() {
    String lookup =
        "[['Blob/lookup', {'accountId': 'ACCOUNT', 'ids': [], 'typeNames': [%s]}, '0']]";
    String blob = "'urn:ietf:params:jmap:blob'";
    assertThat(alice.request(blob, lookup.formatted("'Thread'")).at("/0/1/type").asText())
        .isEqualTo("unknownDataType");
    assertThat(alice.request(blob, lookup.formatted("")).at("/0/0").asText())
        .isEqualTo("Blob/lookup");
  }
}
