package dev.staffetta.jmap.mail;

import static dev.staffetta.jmap.mail.JmapAccountFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The examples of RFC 8621, as whole requests. */
class MailExamplesTest {
  private final JmapAccountFixture joe = new JmapAccountFixture();

  @AfterEach
  void close() {
    joe.close();
  }

  private String id(String folder) {
    return "F" + joe.folder(folder).number();
  }

  private static JsonNode quoted(String text) {
    return json(text.replace('\'', '"'));
  }

  /** RFC 8621 2.6. */
  @Test
  void mailboxesAreFetchedOnceAndThenSyncedByChanges() {
    JsonNode first =
        joe.request("[['Mailbox/get', {'accountId': 'ACCOUNT', 'ids': null}, '0']]").get(0);
    assertThat(first.get(0).textValue()).isEqualTo("Mailbox/get");
    assertThat(first.get(1).get("notFound")).isEmpty();
    JsonNode inbox = first.get(1).get("list").get(2);
    assertThat(inbox)
        .isEqualTo(
            quoted(
                """
                {'id': 'F1', 'name': 'Inbox', 'parentId': null, 'role': 'inbox', 'sortOrder': 10,
                 'totalEmails': 0, 'unreadEmails': 0, 'totalThreads': 0, 'unreadThreads': 0,
                 'myRights': {'mayReadItems': true, 'mayAddItems': true, 'mayRemoveItems': true,
                   'maySetSeen': true, 'maySetKeywords': true, 'mayCreateChild': true,
                   'mayRename': false, 'mayDelete': false, 'maySubmit': true},
                 'isSubscribed': true}
                """));
    String later =
        """
        [['Mailbox/changes', {'accountId': 'ACCOUNT', 'sinceState': '%s'}, '0'],
         ['Mailbox/get', {'accountId': 'ACCOUNT', '#ids':
           {'resultOf': '0', 'name': 'Mailbox/changes', 'path': '/created'}}, '1'],
         ['Mailbox/get', {'accountId': 'ACCOUNT', '#ids':
           {'resultOf': '0', 'name': 'Mailbox/changes', 'path': '/updated'},
           '#properties':
           {'resultOf': '0', 'name': 'Mailbox/changes', 'path': '/updatedProperties'}}, '2']]
        """;
    joe.put("INBOX", "Subject: one\n\n");
    JsonNode counted = joe.request(later.formatted(first.get(1).get("state").textValue()));
    assertThat(counted.get(1).get(1).get("list")).isEmpty();
    assertThat(counted.get(2).get(1).get("list"))
        .containsExactly(
            quoted(
                """
                {'id': 'F1', 'totalEmails': 1, 'unreadEmails': 1, 'totalThreads': 1,
                 'unreadThreads': 1}
                """));
    String state = counted.get(0).get(1).get("newState").textValue();
    JsonNode renamed =
        joe.request(
            """
            [['Mailbox/set', {'accountId': 'ACCOUNT', 'ifInState': '%s',
              'update': {'%s': {'name': 'Maybe important'}}}, '0']]
            """
                .formatted(state, id("Archive")));
    assertThat(renamed.at("/0/1/oldState").textValue()).isEqualTo(state);
    assertThat(renamed.at("/0/1/updated").get(id("Maybe important")).isNull()).isTrue();
    JsonNode named = joe.request(later.formatted(state));
    assertThat(named.at("/0/1/updatedProperties").isNull()).isTrue();
    assertThat(named.at("/2/1/list/0/name").textValue()).isEqualTo("Maybe important");
    assertThat(named.at("/2/1/list/0/role").textValue()).isEqualTo("archive");
  }

  /** RFC 8621 4.2.1. */
  @Test
  void emailGetReturnsTheRequestedPropertiesAndTruncatedBodyValues() {
    String id =
        joe.put(
            "INBOX",
            """
            From: Joe Bloggs <joe@example.com>
            Subject: Dinner on Thursday?
            List-Post: <mailto:partytime@lists.example.com>
            Content-Type: text/html; charset=utf-8

            <html><body><p>Hello …</p><p>%s</p></body></html>
            """
                .formatted("word ".repeat(100)));
    JsonNode answer =
        joe.request(
                """
                [['Email/get', {'accountId': 'ACCOUNT', 'ids': ['%s', 'f123u457'],
                  'properties': ['threadId', 'mailboxIds', 'from', 'subject', 'receivedAt',
                    'header:List-POST:asURLs', 'htmlBody', 'bodyValues'],
                  'bodyProperties': ['partId', 'blobId', 'size', 'type'],
                  'fetchHTMLBodyValues': true, 'maxBodyValueBytes': 256}, '#1']]
                """
                    .formatted(id))
            .get(0);
    assertThat(answer.get(2).textValue()).isEqualTo("#1");
    assertThat(answer.at("/1/notFound")).isEqualTo(quoted("['f123u457']"));
    JsonNode mail = answer.at("/1/list/0");
    assertThat(mail.get("header:List-POST:asURLs"))
        .isEqualTo(quoted("['mailto:partytime@lists.example.com']"));
    assertThat(mail.get("from"))
        .isEqualTo(quoted("[{'name': 'Joe Bloggs', 'email': 'joe@example.com'}]"));
    JsonNode part = mail.at("/htmlBody/0");
    assertThat(part.get("type").textValue()).isEqualTo("text/html");
    assertThat(part).hasSize(4);
    JsonNode value = mail.get("bodyValues").get(part.get("partId").textValue());
    assertThat(value.get("isTruncated").booleanValue()).isTrue();
    assertThat(value.get("isEncodingProblem").booleanValue()).isFalse();
    assertThat(value.get("value").textValue()).startsWith("<html><body><p>Hello …</p><p>word");
  }

  /** RFC 8621 4.10: the first screen of a mailbox with all conversations on it, in one go. */
  @Test
  void oneRequestFetchesAMessageListWithItsThreads() {
    String question = joe.put("INBOX", "Message-ID: <a@x>\nSubject: Tea\n\nmilk?\n", "\\Seen");
    String answer = joe.put("Sent", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\nyes\n", "\\Seen");
    String thanks = joe.put("INBOX", "Subject: Re: Tea\nIn-Reply-To: <a@x>\n\nthanks\n");
    String other = joe.put("INBOX", "Subject: Coffee\n\nblack\n");
    String list =
        """
        'filter': {'inMailbox': '%s'}, 'sort': [{'property': 'receivedAt', 'isAscending': false}],
        'collapseThreads': true, 'calculateTotal': true
        """
            .formatted(id("INBOX"));
    JsonNode answers =
        joe.request(
            """
            [['Email/query', {'accountId': 'ACCOUNT', %s, 'position': 0, 'limit': 30}, '0'],
             ['Email/get', {'accountId': 'ACCOUNT', '#ids':
               {'resultOf': '0', 'name': 'Email/query', 'path': '/ids'},
               'properties': ['threadId']}, '1'],
             ['Thread/get', {'accountId': 'ACCOUNT', '#ids':
               {'resultOf': '1', 'name': 'Email/get', 'path': '/list/*/threadId'}}, '2'],
             ['Email/get', {'accountId': 'ACCOUNT', '#ids':
               {'resultOf': '2', 'name': 'Thread/get', 'path': '/list/*/emailIds'},
               'properties': ['threadId', 'mailboxIds', 'keywords', 'hasAttachment', 'from',
                 'subject', 'receivedAt', 'size', 'preview']}, '3']]
            """
                .formatted(list));
    JsonNode query = answers.at("/0/1");
    assertThat(query.get("total").intValue()).isEqualTo(2);
    assertThat(query.get("canCalculateChanges").booleanValue()).isTrue();
    assertThat(query.get("ids")).hasSize(2);
    JsonNode mails = answers.at("/3/1/list");
    assertThat(mails.findValuesAsText("id"))
        .containsExactlyInAnyOrder(question, answer, thanks, other);
    assertThat(mails.findValuesAsText("preview")).contains("milk?", "yes", "thanks", "black");
    String come = joe.put("INBOX", "Subject: Water\n\n");
    JsonNode changes =
        joe.request(
            """
            [['Email/queryChanges', {'accountId': 'ACCOUNT', %s, 'sinceQueryState': '%s',
               'maxChanges': 50}, '11'],
             ['Email/changes', {'accountId': 'ACCOUNT', 'sinceState': '%s', 'maxChanges': 30}, '3'],
             ['Thread/changes', {'accountId': 'ACCOUNT', 'sinceState': '%s', 'maxChanges': 30}, '4']]
            """
                .formatted(
                    list,
                    query.get("queryState").textValue(),
                    answers.at("/3/1/state").textValue(),
                    answers.at("/2/1/state").textValue()));
    assertThat(changes.at("/0/1/added").findValuesAsText("id")).containsExactly(come);
    assertThat(changes.at("/0/1/total").intValue()).isEqualTo(3);
    assertThat(changes.at("/1/1/created")).isEqualTo(quoted("['" + come + "']"));
    assertThat(changes.at("/2/1/created")).hasSize(1);
  }

  /** RFC 8621 4.10: a draft with two alternatives is saved again, then moved and flagged. */
  @Test
  void aDraftIsSavedReplacedAndMovedToSent() {
    String draft =
        """
        [['Email/set', {'accountId': 'ACCOUNT', 'create': {'k192': {
            'mailboxIds': {'%s': true}, 'keywords': {'$seen': true, '$draft': true},
            'from': [{'name': 'Joe Bloggs', 'email': 'joe@example.com'}],
            'subject': 'World domination', 'inReplyTo': null, 'sentAt': null,
            'receivedAt': '2018-07-10T01:03:11Z',
            'bodyStructure': {'type': 'multipart/alternative', 'subParts': [
              {'partId': 'bd48', 'type': 'text/plain'}, {'partId': 'bd49', 'type': 'text/html'}]},
            'bodyValues': {
              'bd48': {'value': 'I have the most brilliant plan.', 'isTruncated': false},
              'bd49': {'value': '<p>I have the most brilliant plan.</p>', 'isTruncated': false}}}},
          'destroy': [%s]}, '0'],
         ['Email/get', {'accountId': 'ACCOUNT', 'ids': ['#k192'], 'properties': ['keywords',
           'receivedAt', 'sentAt', 'textBody', 'htmlBody', 'bodyValues', 'threadId', 'size'],
           'fetchAllBodyValues': true}, '1']]
        """;
    JsonNode first = joe.request(draft.formatted(id("Drafts"), ""));
    String before = first.at("/0/1/created/k192/id").textValue();
    JsonNode second = joe.request(draft.formatted(id("Drafts"), "'" + before + "'"));
    assertThat(second.at("/0/1/destroyed")).isEqualTo(quoted("['" + before + "']"));
    JsonNode created = second.at("/0/1/created/k192");
    JsonNode mail = second.at("/1/1/list/0");
    for (String known : List.of("id", "threadId", "size")) {
      assertThat(mail.get(known)).isEqualTo(created.get(known));
    }
    assertThat(mail.get("receivedAt").textValue()).isEqualTo("2018-07-10T01:03:11Z");
    assertThat(mail.get("sentAt").isNull()).isFalse();
    assertThat(mail.at("/textBody/0/type").textValue()).isEqualTo("text/plain");
    assertThat(mail.at("/htmlBody/0/type").textValue()).isEqualTo("text/html");
    assertThat(mail.at("/bodyValues/1/value").textValue())
        .isEqualTo("I have the most brilliant plan.");
    JsonNode filed =
        joe.request(
            """
            [['Email/set', {'accountId': 'ACCOUNT', 'update': {'%s': {
               'mailboxIds/%s': null, 'mailboxIds/%s': true, 'keywords/$draft': null}}}, '0']]
            """
                .formatted(created.get("id").textValue(), id("Drafts"), id("Sent")));
    assertThat(filed.at("/0/1/notUpdated").isNull()).as("%s", filed).isTrue();
    assertThat(joe.memory().view(joe.folder("Drafts")).messages().isEmpty()).isTrue();
    assertThat(joe.memory().view(joe.folder("Sent")).messages().size()).isEqualTo(1);
  }

  /** RFC 8621 5.2. */
  @Test
  void searchSnippetsHighlightMatchesAndEscapeHtml() {
    String one = joe.put("INBOX", "Subject: The foo\n\nA bar in a <b>foo</b>.\n");
    String two = joe.put("INBOX", "Subject: Nothing\n\nfar from it: FOO & more\n");
    JsonNode answers =
        joe.request(
            """
            [['Email/query', {'accountId': 'ACCOUNT', 'filter': {'text': 'foo'}}, '0'],
             ['SearchSnippet/get', {'accountId': 'ACCOUNT', 'filter': {'text': 'foo'},
               '#emailIds': {'resultOf': '0', 'name': 'Email/query', 'path': '/ids'}}, '1']]
            """);
    JsonNode snippets = answers.at("/1/1/list");
    assertThat(snippets.findValuesAsText("emailId")).containsExactlyInAnyOrder(one, two);
    assertThat(snippets.findValuesAsText("subject"))
        .containsExactlyInAnyOrder("The <mark>foo</mark>", "null");
    assertThat(snippets.findValuesAsText("preview"))
        .anyMatch(text -> text.contains("&lt;b&gt;<mark>foo</mark>&lt;/b&gt;"))
        .anyMatch(text -> text.contains("<mark>FOO</mark> &amp; more"));
  }
}
