package dev.staffetta.load.aged;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.util.function.Predicate;

/**
 * Every method of JMAP Mail on one account and node. Each step leaves the messages as it found
 * them.
 *
 * @param colleague the account into which a message is copied
 */
record JmapSteps(
    StepRunner steps, FilledAccount account, ServerProcess node, FilledAccount colleague) {
  private static final int PAGE = 30;

  private interface Calls {
    void run(JmapCaller jmap) throws IOException, InterruptedException;
  }

  void run() throws IOException, InterruptedException {
    step("the index catches up", JmapSteps::awaitIndex);
    step("Mailbox/get", this::getMailboxes);
    step("Email/query, Email/get, Thread/get", this::listThreads);
    step("Email/query of the last page", this::listOldest);
    step(
        "Email/query of the account",
        jmap -> assertThat(total(jmap, "'filter':null")).isEqualTo(account.imported().size()));
    query("'notKeyword':'$seen'", "receivedAt", message -> !message.isSeen());
    query(
        "'from':'" + account.middle().sender() + "'",
        "size",
        message -> message.sender().equals(account.middle().sender()));
    query("'text':'" + AgedMessage.RARE_WORD + "'", "receivedAt", AgedMessage::hasRareWord);
    query("'minSize':1", "subject", message -> true);
    step(
        "SearchSnippet/get",
        jmap ->
            assertThat(
                    jmap.call(
                            "SearchSnippet/get",
                            "'filter':{'text':'come'},'emailIds':[%s]",
                            jmap.newestEmailId())
                        .at("/list/0/preview")
                        .asText())
                .contains("<mark>come</mark>"));
    step(
        "Mailbox/set, Mailbox/changes, Mailbox/query, Mailbox/queryChanges",
        JmapSteps::changeMailboxes);
    step(
        "Email/parse, Email/import, Email/changes, Thread/changes, Email/queryChanges",
        JmapSteps::importEmail);
    step("Email/set", JmapSteps::changeEmail);
    step("Email/copy", this::copyEmail);
  }

  /** Earlier steps have changed every message, and a request waits only 20 s for the index. */
  private static void awaitIndex(JmapCaller jmap) {
    await()
        .atMost(FilledAccount.TIMEOUT)
        .ignoreExceptionsMatching(failure -> failure.toString().contains("is being indexed"))
        .until(() -> jmap.newestEmailId().isTextual());
  }

  private void getMailboxes(JmapCaller jmap) throws IOException, InterruptedException {
    JsonNode list = jmap.call("Mailbox/get", "'ids':null").path("list");
    assertThat(list.size()).isEqualTo(account.folders());
    assertThat(list.findValues("totalEmails").stream().mapToInt(JsonNode::asInt).sum())
        .isBetween(account.imported().size(), account.size());
  }

  private void listThreads(JmapCaller jmap) throws IOException, InterruptedException {
    AgedMessage newest = Iterables.getLast(account.originals());
    JsonNode page =
        jmap.call(
            "Email/query",
            "%s,'collapseThreads':true,'limit':%d,'calculateTotal':true",
            jmap.inboxQuery(),
            PAGE);
    JsonNode emails =
        jmap.call("Email/get", "'ids':%s,'fetchAllBodyValues':true", page.path("ids")).path("list");
    assertThat(emails.size()).isEqualTo(PAGE);
    assertThat(emails.at("/0/messageId/0").asText()).isEqualTo(newest.messageId());
    assertThat(
            jmap.call("Thread/get", "'ids':[%s]", emails.at("/0/threadId"))
                .at("/list/0/emailIds")
                .size())
        .isEqualTo(count(message -> message.thread() == newest.thread()));
    assertThat(page.path("total").asLong())
        .as("threads")
        .isEqualTo(count(message -> message.thread() == message.number()));
  }

  private void listOldest(JmapCaller jmap) throws IOException, InterruptedException {
    JsonNode ids = jmap.call("Email/query", "%s,'position':-1", jmap.inboxQuery()).path("ids");
    assertThat(jmap.call("Email/get", "'ids':%s", ids).at("/list/0/messageId/0").asText())
        .isEqualTo(account.inbox().get(0).messageId());
  }

  private void query(String filter, String sort, Predicate<AgedMessage> condition)
      throws IOException, InterruptedException {
    step(
        "Email/query " + filter + " by " + sort,
        jmap -> {
          String query =
              "'filter':{'inMailbox':%s,%s},'sort':[{'property':'%s'}]"
                  .formatted(jmap.mailboxId("inbox"), filter, sort);
          assertThat(total(jmap, query)).isEqualTo(count(condition));
        });
  }

  private static long total(JmapCaller jmap, String query)
      throws IOException, InterruptedException {
    return jmap.call("Email/query", "%s,'limit':%d,'calculateTotal':true", query, PAGE)
        .required("total")
        .asLong();
  }

  private static void changeMailboxes(JmapCaller jmap) throws IOException, InterruptedException {
    JsonNode state = jmap.state("Mailbox");
    JsonNode queryState = jmap.call("Mailbox/query", "'filter':null").path("queryState");
    JsonNode id = jmap.call("Mailbox/set", "'create':{'new':{'name':'New'}}").at("/created/new/id");
    try {
      assertThat(jmap.call("Mailbox/changes", "'sinceState':%s", state).path("created"))
          .containsExactly(id);
      assertThat(
              jmap.call("Mailbox/queryChanges", "'sinceQueryState':%s", queryState)
                  .path("added")
                  .findValues("id"))
          .contains(id);
      jmap.call("Mailbox/set", "'update':{%s:{'name':'Newer'}}", id);
    } finally {
      jmap.call("Mailbox/set", "'destroy':[%s]", id);
    }
  }

  private static void importEmail(JmapCaller jmap) throws IOException, InterruptedException {
    JsonNode blob = jmap.upload(ImapSteps.NEW_MESSAGE);
    assertThat(jmap.call("Email/parse", "'blobIds':[%s]", blob).findValuesAsText("subject"))
        .containsExactly("new");
    JsonNode emailState = jmap.state("Email");
    JsonNode threadState = jmap.state("Thread");
    String query = jmap.inboxQuery();
    JsonNode queryState = jmap.call("Email/query", "%s,'limit':1", query).path("queryState");
    JsonNode email =
        jmap.call(
                "Email/import",
                "'emails':{'new':{'blobId':%s,'mailboxIds':{%s:true}}}",
                blob,
                jmap.mailboxId("inbox"))
            .at("/created/new");
    try {
      assertThat(jmap.call("Email/changes", "'sinceState':%s", emailState).path("created"))
          .containsExactly(email.path("id"));
      assertThat(jmap.call("Thread/changes", "'sinceState':%s", threadState).path("created"))
          .containsExactly(email.path("threadId"));
      assertThat(
              jmap.call("Email/queryChanges", "%s,'sinceQueryState':%s", query, queryState)
                  .path("added")
                  .findValues("id"))
          .containsExactly(email.path("id"));
    } finally {
      jmap.call("Email/set", "'destroy':[%s]", email.path("id"));
    }
  }

  private static void changeEmail(JmapCaller jmap) throws IOException, InterruptedException {
    JsonNode id =
        jmap.call(
                "Email/set",
                "'create':{'new':{'subject':'draft','mailboxIds':{%s:true}}}",
                jmap.mailboxId("drafts"))
            .at("/created/new/id");
    try {
      jmap.call(
          "Email/set",
          "'update':{%s:{'keywords/$flagged':true,'mailboxIds':{%s:true}}}",
          id,
          jmap.mailboxId("inbox"));
      assertThat(jmap.newestEmailId().asText()).isEqualTo(id.asText());
    } finally {
      jmap.call("Email/set", "'destroy':[%s]", id);
    }
  }

  private void copyEmail(JmapCaller jmap) throws IOException, InterruptedException {
    try (ImapClient imap = account.login(node)) {
      imap.ok("SETACL INBOX " + colleague.address() + " lr");
      try {
        JmapCaller other = JmapCaller.open(node, colleague);
        JsonNode copy =
            other
                .call(
                    "Email/copy",
                    "'fromAccountId':'%s','create':{'new':{'id':%s,'mailboxIds':{%s:true}}}",
                    jmap.accountId(),
                    jmap.newestEmailId(),
                    other.mailboxId("trash"))
                .at("/created/new");
        other.call("Email/set", "'destroy':[%s]", copy.path("id"));
        assertThat(copy.path("size").asInt())
            .isEqualTo(Iterables.getLast(account.originals()).text().length());
      } finally {
        imap.ok("DELETEACL INBOX " + colleague.address());
      }
    }
  }

  private long count(Predicate<AgedMessage> condition) {
    return account.originals().stream().filter(condition).count();
  }

  private void step(String name, Calls calls) throws IOException, InterruptedException {
    steps.run(name, () -> calls.run(JmapCaller.open(node, account)));
  }
}
