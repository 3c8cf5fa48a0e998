package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code get}, {@code query} and {@code changes} as RFC 8621 has them. */
class EmailReadMethodsTest {
  private final JmapAccountFixture alice = new JmapAccountFixture();

  @AfterEach
  void close() {
    alice.close();
  }

  @Test
  void mailboxesAreATreeWithCounts() {
    alice.put("INBOX", "Subject: one\n\n");
    alice
        .memory()
        .folders()
        .create(alice.folder("INBOX").account(), "Work/2026/Tea", java.util.Optional.empty());
    JsonNode answer =
        alice.call(
            "Mailbox/get",
            "{\"ids\": null, \"properties\": [\"name\", \"parentId\", \"role\", \"totalEmails\","
                + " \"unreadThreads\"]}");
    JsonNode inbox = named(answer, "Inbox");
    assertThat(inbox)
        .isEqualTo(
            json(
                "{\"id\": \"F1\", \"name\": \"Inbox\", \"parentId\": null, \"role\": \"inbox\","
                    + " \"totalEmails\": 1, \"unreadThreads\": 1}"));
    assertThat(named(answer, "Trash").get("role").textValue()).isEqualTo("trash");
    assertThat(named(answer, "Tea").get("parentId")).isEqualTo(named(answer, "2026").get("id"));
    assertThat(named(answer, "2026").get("parentId")).isEqualTo(named(answer, "Work").get("id"));
    alice.put("INBOX", "Subject: two\n\n");
    JsonNode changes =
        alice.call(
            "Mailbox/changes", "{\"sinceState\": \"" + answer.get("state").textValue() + "\"}");
    assertThat(changes.get("updated")).isEqualTo(json("[\"F1\"]"));
    assertThat(changes.get("updatedProperties"))
        .isEqualTo(
            json("[\"totalEmails\", \"unreadEmails\", \"totalThreads\", \"unreadThreads\"]"));
    assertThat(alice.error("Mailbox/get", "{\"properties\": [\"colour\"]}"))
        .isEqualTo("invalidArguments");
  }

  private static JsonNode named(JsonNode answer, String name) {
    for (JsonNode one : answer.get("list")) {
      if (one.get("name").asText().equals(name)) {
        return one;
      }
    }
    throw new AssertionError("no mailbox " + name + " in " + answer);
  }

  @Test
  void headerFieldsComeInEachForm() {
    String id =
        alice.put(
            "INBOX",
            """
            From: "  James Smythe" <james@example.com>
            To: Friends: jane@example.com, =?UTF-8?Q?John_Sm=C3=AEth?= <john@example.com>;,
             solo@example.com
            Subject: =?UTF-8?Q?D=C3=AEner?=
             on Thursday?
            Date: Thu, 30 Oct 2014 14:12:00 +0800
            Message-ID: <one@example.com>
            References: <a@x> <b@x>
            List-Post: <mailto:partytime@lists.example.com>
            X-Note: first
            X-Note: second

            Hello
            """,
            "\\Seen",
            "$Forwarded");
    JsonNode mail =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\""
                    + id
                    + "\", \"M00\"], \"properties\": [\"from\", \"subject\", \"sentAt\","
                    + " \"messageId\", \"references\", \"inReplyTo\", \"keywords\", \"mailboxIds\","
                    + " \"receivedAt\", \"header:To:asGroupedAddresses\","
                    + " \"header:to:asAddresses\", \"header:List-POST:asURLs\", \"header:x-note\","
                    + " \"header:X-Note:asText:all\", \"header:Subject\", \"preview\","
                    + " \"hasAttachment\"]}")
            .get("list")
            .get(0);
    assertThat(mail)
        .isEqualTo(
            json(
                """
                {"id": "%s",
                 "mailboxIds": {"F1": true},
                 "keywords": {"$seen": true, "$forwarded": true},
                 "receivedAt": "2026-01-02T03:04:05Z",
                 "hasAttachment": false,
                 "from": [{"name": "James Smythe", "email": "james@example.com"}],
                 "subject": "D\u00eener on Thursday?",
                 "sentAt": "2014-10-30T14:12:00+08:00",
                 "messageId": ["one@example.com"],
                 "references": ["a@x", "b@x"],
                 "inReplyTo": null,
                 "header:To:asGroupedAddresses": [
                   {"name": "Friends", "addresses": [
                     {"name": null, "email": "jane@example.com"},
                     {"name": "John Sm\u00eeth", "email": "john@example.com"}]},
                   {"name": null, "addresses": [{"name": null, "email": "solo@example.com"}]}],
                 "header:to:asAddresses": [
                   {"name": null, "email": "jane@example.com"},
                   {"name": "John Sm\u00eeth", "email": "john@example.com"},
                   {"name": null, "email": "solo@example.com"}],
                 "header:List-POST:asURLs": ["mailto:partytime@lists.example.com"],
                 "header:x-note": " second",
                 "header:X-Note:asText:all": ["first", "second"],
                 "header:Subject": " =?UTF-8?Q?D=C3=AEner?=\\r\\n on Thursday?",
                 "preview": "Hello"}
                """
                    .formatted(id)));
    assertThat(
            alice.error(
                "Email/get",
                "{\"ids\": [\"" + id + "\"], \"properties\": [\"header:From:asDate\"]}"))
        .isEqualTo("invalidArguments");
  }

  /** The example of RFC 8621 4.1.4. */
  @Test
  void partsAreClassifiedAsTextBodyHtmlBodyAndAttachments() {
    String id =
        alice.put(
            "INBOX",
            """
            Subject: parts
            MIME-Version: 1.0
            Content-Type: multipart/mixed; boundary=1

            --1
            Content-Disposition: inline

            A
            --1
            Content-Type: multipart/mixed; boundary=2

            --2
            Content-Type: multipart/alternative; boundary=3

            --3
            Content-Type: multipart/mixed; boundary=4

            --4
            Content-Disposition: inline

            B
            --4
            Content-Type: image/jpeg
            Content-Disposition: inline
            Content-Transfer-Encoding: base64

            Qw==
            --4
            Content-Disposition: inline

            D
            --4--
            --3
            Content-Type: multipart/related; boundary=5

            --5
            Content-Type: text/html

            <p>E</p><a href="https://example.com">long</a>
            --5
            Content-Type: image/jpeg
            Content-ID: <f@x>

            F
            --5--
            --3--
            --2
            Content-Type: image/jpeg
            Content-Disposition: attachment; filename="g.jpg"

            G
            --2
            Content-Type: application/x-excel

            H
            --2
            Content-Type: message/rfc822

            Subject: J

            J
            --2--
            --1
            Content-Disposition: inline

            K
            --1--
            """);
    JsonNode mail =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\""
                    + id
                    + "\"], \"properties\": [\"textBody\", \"htmlBody\", \"attachments\","
                    + " \"bodyValues\", \"bodyStructure\"], \"bodyProperties\": [\"partId\","
                    + " \"size\", \"type\", \"cid\", \"name\"], \"fetchHTMLBodyValues\": true,"
                    + " \"maxBodyValueBytes\": 20}")
            .get("list")
            .get(0);
    assertThat(ids(mail.get("textBody")))
        .containsExactly("1", "2.1.1.1", "2.1.1.2", "2.1.1.3", "3");
    assertThat(ids(mail.get("htmlBody"))).containsExactly("1", "2.1.2.1", "3");
    assertThat(ids(mail.get("attachments")))
        .containsExactly("2.1.1.2", "2.1.2.2", "2.2", "2.3", "2.4");
    assertThat(mail.get("attachments").get(0).get("size").intValue()).isEqualTo(1);
    assertThat(mail.get("attachments").get(1).get("cid").textValue()).isEqualTo("f@x");
    assertThat(mail.get("attachments").get(2).get("name").textValue()).isEqualTo("g.jpg");
    assertThat(mail.get("bodyValues"))
        .isEqualTo(
            json(
                """
                {"1": {"value": "A", "isEncodingProblem": false, "isTruncated": false},
                 "2.1.2.1": {"value": "<p>E</p>", "isEncodingProblem": false, "isTruncated": true},
                 "3": {"value": "K", "isEncodingProblem": false, "isTruncated": false}}
                """));
    assertThat(mail.get("bodyStructure").get("subParts").get(1).get("subParts").size())
        .isEqualTo(4);
  }

  /** RFC 8621 4.2: nothing is truncated if the client's limit is absent or large enough. */
  @ParameterizedTest
  @ValueSource(strings = {"", ", \"maxBodyValueBytes\": 0", ", \"maxBodyValueBytes\": 9000000"})
  void aLongBodyValueIsReturnedUntruncated(String limit) {
    String line = "é, a line that is longer than most\n";
    String text = line.repeat(3_000_000 / line.length());
    String id = alice.put("INBOX", "Content-Type: text/plain; charset=utf-8\n\n" + text);
    JsonNode value =
        alice
            .call(
                "Email/get",
                "{\"ids\": [\"%s\"], \"fetchTextBodyValues\": true%s}".formatted(id, limit))
            .at("/list/0/bodyValues/1");
    assertThat(value.path("isTruncated").booleanValue()).isFalse();
    assertThat(value.path("value").textValue().equals(text)).isTrue();
  }

  /** The size limit applies to the whole response. */
  @Test
  void textsThatAreTooLongTogetherAreRefused() {
    String text = "Subject: long\n\n" + "a line\n".repeat(2_000_000);
    String ids = "\"%s\", \"%s\"".formatted(alice.put("INBOX", text), alice.put("INBOX", text));
    String all = "{\"ids\": [%s], \"fetchTextBodyValues\": true%s}";
    assertThat(alice.error("Email/get", all.formatted(ids, ""))).isEqualTo("requestTooLarge");
    assertThat(
            alice
                .call("Email/get", all.formatted(ids, ", \"maxBodyValueBytes\": 1000"))
                .get("list"))
        .hasSize(2);
  }

  /**
   * RFC 9404 4.2: a range, size and digest are available even for a blob too large for a response.
   */
  @Test
  void aSmallRangeOfALargeBlobCanBeFetched() {
    int lines = alice.settings().maxResponseSizeInBytes() / 1000;
    String mail = alice.put("INBOX", "A: b\n\n" + ("x".repeat(998) + "\n").repeat(lines + 1));
    String blob =
        alice.call("Email/get", "{\"ids\": [\"" + mail + "\"]}").at("/list/0/blobId").asText();
    String ask = "[['Blob/get', {'accountId': 'ACCOUNT', 'ids': ['" + blob + "']%s}, '0']]";
    String using = "'urn:ietf:params:jmap:core', 'urn:ietf:params:jmap:blob'";
    JsonNode some = alice.request(using, ask.formatted(", 'offset': 6, 'length': 4")).at("/0/1");
    assertThat(some.at("/list/0/data:asText").asText()).as("%s", some).isEqualTo("\r\nxx");
    assertThat(some.at("/list/0/size").asLong()).isEqualTo(8 + (lines + 1) * 1000L);
    JsonNode digest =
        alice.request(using, ask.formatted(", 'properties': ['digest:sha-256']")).at("/0/1");
    assertThat(digest.at("/list/0/digest:sha-256").asText()).as("%s", digest).hasSize(44);
    assertThat(alice.request(using, ask.formatted("")).at("/0/1/type").asText())
        .isEqualTo("requestTooLarge");
  }

  private static List<String> ids(JsonNode parts) {
    List<String> ids = new ArrayList<>();
    parts.forEach(part -> ids.add(part.get("partId").textValue()));
    return ids;
  }

  @Test
  void aListIsFilteredSortedAndCollapsed() {
    String tea = alice.put("INBOX", "Message-ID: <a@x>\nSubject: Tea\n\nmilk\n");
    String reply =
        alice.put("INBOX", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\nsugar\n", "\\Flagged");
    String other = alice.put("Archive", "Subject: Coffee\n\nmilk and sugar\n");
    assertThat(
            query(
                "{\"filter\": {\"inMailbox\": \"F1\"}, \"collapseThreads\": true,"
                    + " \"sort\": [{\"property\": \"subject\"}], \"calculateTotal\": true}"))
        .hasSize(1);
    assertThat(query("{\"filter\": {\"text\": \"milk sugar\"}}")).containsExactly(other);
    assertThat(query("{\"filter\": {\"text\": \"'milk and'\"}}")).containsExactly(other);
    assertThat(
            query(
                "{\"filter\": {\"operator\": \"NOT\", \"conditions\": [{\"hasKeyword\":"
                    + " \"$flagged\"}, {\"body\": \"sugar\"}]}}"))
        .containsExactly(tea);
    assertThat(query("{\"filter\": {\"allInThreadHaveKeyword\": \"$flagged\"}}")).isEmpty();
    assertThat(
            query(
                "{\"filter\": {\"someInThreadHaveKeyword\": \"$flagged\", \"notKeyword\":"
                    + " \"$flagged\"}}"))
        .containsExactly(tea);
    assertThat(
            query(
                "{\"sort\": [{\"property\": \"hasKeyword\", \"keyword\": \"$flagged\","
                    + " \"isAscending\": false}], \"limit\": 1}"))
        .containsExactly(reply);
    assertThat(alice.error("Email/query", "{\"filter\": {\"colour\": \"red\"}}"))
        .isEqualTo("unsupportedFilter");
    assertThat(alice.error("Email/query", "{\"sort\": [{\"property\": \"colour\"}]}"))
        .isEqualTo("unsupportedSort");
    assertThat(alice.error("Email/query", "{\"anchor\": \"M00\"}")).isEqualTo("anchorNotFound");
  }

  private List<String> query(String arguments) {
    List<String> ids = new ArrayList<>();
    alice.call("Email/query", arguments).get("ids").forEach(id -> ids.add(id.textValue()));
    return ids;
  }

  @Test
  void aReplyInALongThreadIsASmallChange() {
    alice.put("INBOX", "Message-ID: <a@x>\nSubject: Tea\n\n");
    for (int i = 0; i < 20; i++) {
      alice.put("INBOX", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\n" + i);
    }
    String before = query("{\"collapseThreads\": true}").get(0);
    String state = alice.call("Email/query", "{}").get("queryState").textValue();
    String reply = alice.put("INBOX", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\nlast");
    JsonNode changes =
        alice.call(
            "Email/queryChanges",
            "{\"sinceQueryState\": \"%s\", \"collapseThreads\": true, \"maxChanges\": 3}"
                .formatted(state));
    assertThat(changes.get("removed")).contains(json("\"" + before + "\"")).hasSize(2);
    assertThat(changes.get("added")).isEqualTo(json("[{\"id\": \"" + reply + "\", \"index\": 0}]"));
    alice.call("Email/set", "{\"destroy\": [\"" + reply + "\"]}");
    JsonNode back =
        alice.call(
            "Email/queryChanges",
            "{\"sinceQueryState\": %s, \"collapseThreads\": true, \"maxChanges\": 3}"
                .formatted(changes.get("newQueryState")));
    assertThat(back.get("added")).isEqualTo(json("[{\"id\": \"" + before + "\", \"index\": 0}]"));
  }

  @Test
  void changesMethodsReportChangesSinceAState() {
    String first = alice.put("INBOX", "Subject: one\n\n");
    String state = alice.call("Email/get", "{\"ids\": []}").get("state").textValue();
    String query = alice.call("Email/query", "{}").get("queryState").textValue();
    String second = alice.put("INBOX", "Subject: two\n\n");
    JsonNode changes = alice.call("Email/changes", "{\"sinceState\": \"" + state + "\"}");
    assertThat(changes.get("created")).isEqualTo(json("[\"" + second + "\"]"));
    assertThat(changes.get("oldState").textValue()).isEqualTo(state);
    JsonNode list = alice.call("Email/queryChanges", "{\"sinceQueryState\": \"" + query + "\"}");
    assertThat(list.get("added")).isEqualTo(json("[{\"id\": \"" + second + "\", \"index\": 0}]"));
    JsonNode threads = alice.call("Thread/changes", "{\"sinceState\": \"" + state + "\"}");
    String thread = threads.get("created").get(0).textValue();
    JsonNode found = alice.call("Thread/get", "{\"ids\": [\"" + thread + "\", \"T0\"]}");
    assertThat(found.get("list").get(0).get("emailIds")).isEqualTo(json("[\"" + second + "\"]"));
    assertThat(found.get("notFound")).isEqualTo(json("[\"T0\"]"));
    assertThat(alice.error("Email/changes", "{\"sinceState\": \"x\"}"))
        .isEqualTo("cannotCalculateChanges");
    assertThat(first).isNotEqualTo(second);
  }

  /** RFC 8620 5.1: as many as one call may have. */
  @Test
  void getWithoutIdsReturnsAllObjectsUpToTheLimit() {
    String question = alice.put("INBOX", "Message-ID: <a@x>\nSubject: Tea\n\nmilk\n");
    String answer = alice.put("Sent", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\nsugar\n");
    String other = alice.put("INBOX", "Subject: Coffee\n\n");
    JsonNode threads = alice.call("Thread/get", "{\"ids\": null}");
    assertThat(threads.get("notFound")).isEmpty();
    assertThat(threads.get("list").findValues("emailIds"))
        .containsExactlyInAnyOrder(
            json("[\"%s\", \"%s\"]".formatted(question, answer)),
            json("[\"%s\"]".formatted(other)));
    assertThat(alice.call("Email/get", "{\"properties\": [\"id\"]}").get("list")).hasSize(3);
    for (int i = 0; i < alice.settings().maxObjectsInGet(); i++) {
      alice.put("INBOX", "Subject: " + i + "\n\n");
    }
    assertThat(alice.error("Thread/get", "{}")).isEqualTo("requestTooLarge");
    assertThat(alice.error("Email/get", "{}")).isEqualTo("requestTooLarge");
  }
}
