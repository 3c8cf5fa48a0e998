package dev.staffetta.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An ordinary user, who must not notice what others do. Confined to one thread. */
final class Bystander {
  private static final String NEWEST_SUBJECT =
      """
      {"using":["urn:ietf:params:jmap:core","urn:ietf:params:jmap:mail"],"methodCalls":[
        ["Email/query",{"accountId":"%1$s","limit":5,
          "sort":[{"property":"receivedAt","isAscending":false}]},"0"],
        ["Email/get",{"accountId":"%1$s","properties":["subject"],
          "#ids":{"resultOf":"0","name":"Email/query","path":"/ids"}},"1"]]}
      """;

  private static final String BODY = ("x".repeat(78) + "\r\n").repeat(2500);

  /** As long as those with which mail clients synchronize a folder: about 2 KB. */
  private static final String UID_SET =
      LargestMail.join(450, ",", i -> Integer.toString(1001 + 2 * i));

  private final SmallHeapNode node;
  private final String address;
  private final WebClient web;
  private final String accountId;
  private int rounds;

  Bystander(SmallHeapNode node, String address) throws IOException, InterruptedException {
    this.node = node;
    this.address = address;
    this.web = node.web(address);
    this.accountId =
        WebClient.json(web.send(web.request("/jmap/session"))).path("accounts").fieldNames().next();
  }

  /**
   * Receives a message of 200 KB, reads it by IMAP and by JMAP, and saves it. Any refusal fails.
   */
  void useEveryProtocol() throws IOException, InterruptedException {
    rounds++;
    String subject = "Round " + rounds + " of the other user";
    String message = "From: bob@example.org\r\nSubject: " + subject + "\r\n\r\n" + BODY;
    try (SmtpClient smtp = new SmtpClient(node.server().ports().smtp(), SmallHeapNode.TIMEOUT)) {
      smtp.send("bob@example.org", List.of(address), message.getBytes(StandardCharsets.US_ASCII));
    }
    try (ImapClient imap = node.imap(address)) {
      imap.ok("SELECT INBOX");
      assertThat(imap.ok("FETCH * BODY.PEEK[]").untagged().toString()).contains(subject);
      assertThat(web.jmap(NEWEST_SUBJECT.formatted(accountId)).body()).contains(subject);
      imap.append("INBOX", "", message.getBytes(StandardCharsets.US_ASCII));
      imap.ok("UID FETCH " + UID_SET + " FLAGS");
      imap.ok("STORE 1:* +FLAGS.SILENT (\\Deleted)");
      imap.ok("CLOSE");
    }
  }
}
