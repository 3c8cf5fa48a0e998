package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delivers mail to an account whose partition is going to be lost and recovered. Such an account
 * has no single history, so it is checked against the plan of the recovery instead.
 */
public final class RollbackProbe {
  private static final Duration TIMEOUT = RoundContext.REPLY_DEADLINE;

  private final String account;
  private final String password;
  private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
  private final String uidValidityBefore;

  public RollbackProbe(String account, String password, NodeAddress node) throws IOException {
    this.account = account;
    this.password = password;
    try (ImapClient imap = login(node)) {
      this.uidValidityBefore = uidValidity(imap);
    }
  }

  /** Delivers one message, and returns the reply with which it was refused, or else "". */
  public String deliver(NodeAddress node) throws IOException {
    String subject = "probe" + System.nanoTime();
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), TIMEOUT)) {
      smtp.send(
          "probe@client.example.net",
          List.of(account),
          ("Subject: " + subject + "\r\n\r\ntext\r\n").getBytes(StandardCharsets.US_ASCII));
      acknowledged.put(subject, Instant.now());
      return "";
    } catch (UnexpectedReplyException refused) {
      return refused.reply();
    }
  }

  /** What is wrong with the answers while the partition has no quorum. */
  public List<String> checkOutage(NodeAddress node) throws IOException {
    List<String> wrong = new ArrayList<>();
    String reply = deliver(node);
    if (!reply.startsWith("4")) {
      wrong.add(account + " got no temporary error by SMTP, but '" + reply + "'");
    }
    try (ImapClient imap = new ImapClient(node.ports().imap(), TIMEOUT)) {
      String login = imap.command("LOGIN " + account + " " + password).tagged();
      if (login.contains("AUTHENTICATIONFAILED")) {
        wrong.add(account + " got " + login);
      }
    }
    return wrong;
  }

  /** What is wrong with the account, which must have all mail acknowledged before a time. */
  public List<String> checkRecovered(NodeAddress node, Instant completeUntil, Instant recoveredAt)
      throws IOException {
    List<String> wrong = new ArrayList<>();
    try (ImapClient imap = login(node)) {
      if (uidValidity(imap).equals(uidValidityBefore)) {
        wrong.add(account + " has kept its UIDVALIDITY on " + node.name());
      }
      String subjects =
          imap.ok("UID FETCH 1:* BODY.PEEK[HEADER.FIELDS (SUBJECT)]").untagged().toString();
      acknowledged.forEach(
          (subject, time) -> {
            if ((time.isBefore(completeUntil) || time.isAfter(recoveredAt))
                && !subjects.contains(subject)) {
              wrong.add("%s lacks %s of %s on %s".formatted(account, subject, time, node.name()));
            }
          });
    }
    return wrong;
  }

  private ImapClient login(NodeAddress node) throws IOException {
    ImapClient imap = new ImapClient(node.ports().imap(), TIMEOUT);
    try {
      imap.login(account, password);
      return imap;
    } catch (IOException e) {
      imap.close();
      throw e;
    }
  }

  private static String uidValidity(ImapClient imap) throws IOException {
    return imap.ok("EXAMINE INBOX").untagged().stream()
        .filter(line -> line.contains("[UIDVALIDITY"))
        .findFirst()
        .orElseThrow();
  }
}
