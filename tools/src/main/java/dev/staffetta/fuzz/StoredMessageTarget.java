package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.dialogue.InMemoryConnection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** A message in a mailbox, read by fixed IMAP commands and JMAP calls, all of which must answer. */
final class StoredMessageTarget implements FuzzTarget {
  private static final List<String> COMMANDS =
      List.of(
          "LOGIN alice@example.com secret",
          "SELECT INBOX",
          "FETCH 1 (ENVELOPE BODYSTRUCTURE PREVIEW THREADID BODY.PEEK[HEADER.FIELDS.NOT (To)] BODY.PEEK[1.MIME] BODY.PEEK[2.HEADER] BODY.PEEK[2.1]<3.40>)",
          "FETCH 1 (BINARY.PEEK[1] BINARY.SIZE[2.1])",
          "SEARCH OR OR TEXT needle HEADER Received needle OR FROM needle SENTSINCE 1-Jan-2030",
          "SORT (SUBJECT DATE DISPLAYFROM TO) UTF-8 ALL",
          "THREAD REFERENCES UTF-8 ALL");

  private static final ByteString REQUEST =
      Inputs.bytes(
          """
      {"using": $USING, "methodCalls": [
        ["Email/get", {"accountId": "$ACCOUNT", "ids": ["$EMAIL"], "fetchAllBodyValues": true,
          "properties": ["headers", "bodyStructure", "bodyValues", "preview", "subject", "from",
            "sentAt", "references", "header:To:asGroupedAddresses:all", "header:List-Post:asURLs"],
          "bodyProperties": ["blobId", "size", "name", "cid", "location", "header:X:asText"]}, "a"],
        ["Email/parse", {"accountId": "$ACCOUNT", "blobIds": ["$BLOB_2"]}, "b"],
        ["Email/query", {"accountId": "$ACCOUNT", "filter": {"text": "needle"},
          "sort": [{"property": "subject"}, {"property": "from"}]}, "c"],
        ["SearchSnippet/get", {"accountId": "$ACCOUNT", "emailIds": ["$EMAIL"],
          "filter": {"text": "needle"}}, "d"]]}
      """);

  @Override
  public void run(ByteString input) {
    Account account = new Account();
    account.deliver(Inputs.withCrlf(input));
    readByImap(account);
    for (JsonNode response : account.jmap(REQUEST)) {
      if (response.get(0).asText().equals("error")) {
        assertThat(response.get(1).path("type").asText()).isEqualTo("requestTooLarge");
      }
    }
    assertThat(account.download(account.withIds("$BLOB"))).isPresent();
    account.download(account.withIds("$BLOB_2_1"));
  }

  private static void readByImap(Account account) {
    InMemoryConnection<?, ?, ?, ?, ?> connection = account.imap();
    try {
      for (String command : COMMANDS) {
        String replies = Inputs.octets(connection.exchange(Inputs.bytes("t " + command + "\r\n")));
        String tagged = replies.substring(replies.lastIndexOf('\n', replies.length() - 2) + 1);
        if (!tagged.startsWith("t OK") && !tagged.startsWith("t NO [UNKNOWN-CTE]")) {
          throw new AssertionError(command + " was answered by " + tagged);
        }
      }
    } finally {
      connection.close();
    }
  }

  @Override
  public List<ByteString> borrowedSeeds() {
    return Stream.concat(
            Stream.of(Account.PLAIN_MESSAGE, Account.MULTIPART_MESSAGE),
            MimeTarget.generatedMessages().stream())
        .toList();
  }
}
