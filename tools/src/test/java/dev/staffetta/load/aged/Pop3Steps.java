package dev.staffetta.load.aged;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.Pop3Client;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Every POP3 command on one account and node. */
record Pop3Steps(StepRunner steps, FilledAccount account, ServerProcess node) {
  private interface Dialogue {
    void run(Pop3Client pop3) throws IOException;
  }

  void run() throws IOException, InterruptedException {
    int size = account.inbox().size();
    AgedMessage middle = account.middle();
    int number = middle.number() + 1;
    connected(
        "CAPA, STLS",
        pop3 -> {
          assertThat(text(pop3, "CAPA")).contains("UIDL");
          pop3.ok("STLS");
        });
    loggedIn(
        "USER, PASS, STAT, NOOP",
        pop3 -> {
          assertThat(pop3.ok("STAT")).startsWith(size + " ");
          pop3.ok("NOOP");
        });
    loggedIn(
        "LIST",
        pop3 -> {
          assertThat(text(pop3, "LIST").lines().count()).isEqualTo(size);
          assertThat(pop3.ok("LIST " + number)).isEqualTo(number + " " + middle.text().length());
        });
    loggedIn(
        "UIDL",
        pop3 -> {
          String listing = text(pop3, "UIDL");
          assertThat(listing.lines().count()).isEqualTo(size);
          assertThat(listing.lines().skip(middle.number()).findFirst())
              .contains(pop3.ok("UIDL " + number));
        });
    loggedIn(
        "TOP, RETR, DELE, RSET",
        pop3 -> {
          assertThat(text(pop3, "TOP " + number + " 0")).contains(middle.messageId());
          assertThat(text(pop3, "RETR " + number)).isEqualTo(middle.text());
          pop3.ok("DELE " + number);
          pop3.ok("RSET");
          assertThat(pop3.ok("STAT")).startsWith(size + " ");
        });
    connected("AUTH, DELE, QUIT after a delivery", this::deleteNewMessage);
  }

  private void deleteNewMessage(Pop3Client pop3) throws IOException {
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), FilledAccount.TIMEOUT);
        ImapClient imap = account.login(node)) {
      smtp.send(
          "load@client.example.net",
          List.of(account.address()),
          ImapSteps.NEW_MESSAGE.getBytes(StandardCharsets.US_ASCII));
      pop3.ok("AUTH PLAIN " + account.plainCredentials());
      pop3.ok("DELE " + (account.inbox().size() + 1));
      pop3.ok("QUIT");
      assertThat(ImapSteps.messagesIn(imap, "INBOX")).isEqualTo(account.inbox().size());
    }
  }

  private static String text(Pop3Client pop3, String command) throws IOException {
    return new String(pop3.text(command), StandardCharsets.US_ASCII);
  }

  private void loggedIn(String name, Dialogue dialogue) throws IOException, InterruptedException {
    connected(
        name,
        pop3 -> {
          pop3.login(account.address(), FilledAccount.PASSWORD);
          dialogue.run(pop3);
          pop3.ok("QUIT");
        });
  }

  private void connected(String name, Dialogue dialogue) throws IOException, InterruptedException {
    steps.run(
        name,
        () -> {
          try (Pop3Client pop3 = new Pop3Client(node.ports().pop3(), FilledAccount.TIMEOUT)) {
            dialogue.run(pop3);
          }
        });
  }
}
