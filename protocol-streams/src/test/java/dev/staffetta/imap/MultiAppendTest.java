package dev.staffetta.imap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.imap.ImapFixture.Client;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several messages in one APPEND (RFC 3502): what a dialogue cannot show. */
class MultiAppendTest {
  private static final int MAX = 5000;

  private final ImapFixture fixture = new ImapFixture();
  private Client client;

  @BeforeEach
  void logIn() {
    client = fixture.client();
    client.ok("LOGIN alice@example.com secret");
  }

  @Test
  void aDisconnectDuringMultiappendStoresNothing() {
    client.connection.send(ImapFixture.bytes("a APPEND INBOX {1+}\r\na {1+}\r\nb {5+}\r\nhe"));
    client.lines();
    client.connection.close();
    assertThat(fixture.mail.spooled()).isZero();
    assertThat(fixture.client().ok("LOGIN alice@example.com secret")).isNotEmpty();
    assertHas(0);
  }

  @Test
  void theNumberOfMessagesIsLimited() {
    assertThat(client.command("APPEND INBOX" + " {1+}\r\na".repeat(MAX + 1)))
        .last()
        .asString()
        .contains(" NO [LIMIT] ");
    assertHas(0);
    client.ok("APPEND INBOX" + " {1+}\r\na".repeat(MAX));
    assertHas(MAX);
    assertThat(fixture.mail.spooled()).isZero();
  }

  @Test
  void theTotalSizeOfTheFlagListsIsLimited() {
    String flags = " (" + "keyword ".repeat(5000) + "last) {1+}\r\na";
    assertThat(client.command("APPEND INBOX" + flags.repeat(20)))
        .last()
        .asString()
        .contains(" NO [LIMIT] ");
    assertHas(0);
  }

  private void assertHas(int messages) {
    Client other = fixture.client();
    other.ok("LOGIN alice@example.com secret");
    assertThat(other.ok("STATUS INBOX (MESSAGES)").get(0)).contains("(MESSAGES " + messages + ")");
  }
}
