package dev.staffetta.imap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.imap.ImapFixture.Client;
import org.junit.jupiter.api.Test;

class ImapObjectIdsTest {
  private final ImapFixture fixture = new ImapFixture();

  @Test
  void aCopyHasTheIdOfItsMessageAndAnotherMessageHasNot() {
    fixture.mail.put(fixture.alice, "Subject: same\r\n\r\n");
    fixture.mail.put(fixture.alice, "Subject: same\r\n\r\n");
    Client client = fixture.client();
    client.ok("LOGIN alice@example.com secret");
    client.ok("SELECT INBOX");
    String first = emailId(client, 1);
    String second = emailId(client, 2);
    client.ok("COPY 1 Trash");
    client.ok("SELECT Trash");
    assertThat(emailId(client, 1)).isEqualTo(first).isNotEqualTo(second);
    assertThat(client.command("SEARCH EMAILID " + first)).contains("* SEARCH 1");
    assertThat(client.command("SEARCH EMAILID " + second)).contains("* SEARCH");
  }

  private static String emailId(Client client, int message) {
    String line = client.command("FETCH " + message + " EMAILID").get(0);
    return line.substring(line.lastIndexOf('(') + 1, line.indexOf(')'));
  }
}
