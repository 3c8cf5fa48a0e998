package dev.staffetta.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.ListenerService;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Equivalent spellings of an internationalized address name the same account. */
class InternationalAddressesTest {
  private static final String PASSWORD = "grün ist die Hoffnung";

  private static TestNode node;

  @BeforeAll
  static void start(@TempDir Path data) throws NodeStartException {
    node = TestNode.start(data);
    TestNode.await(node.directory().addDomain("müller.example"));
    node.addAccount("jörg@müller.example", PASSWORD);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jörg@müller.example",
        "JÖRG@MÜLLER.EXAMPLE",
        "jörg@xn--mller-kva.example",
        "Jörg@XN--MLLER-KVA.example",
        "jo\u0308rg@mu\u0308ller.example",
        "JO\u0308RG@Mu\u0308ller。example",
      })
  void anInternationalAddressLogsInByEveryProtocol(String user) throws IOException {
    String plain = base64("\0" + user + "\0" + PASSWORD);
    int length = user.getBytes(UTF_8).length;
    try (Talk imap = new Talk(ListenerService.IMAP, "* OK")) {
      imap.say("a LOGIN \"" + user + "\" \"wrong\"", "a NO [AUTHENTICATIONFAILED]");
      imap.say("a LOGIN \"" + user + "\" \"" + PASSWORD + "\"", "a OK");
    }
    try (Talk imap = new Talk(ListenerService.IMAP, "* OK")) {
      String literals = "a LOGIN {" + length + "+}\r\n" + user + " {22+}\r\n" + PASSWORD;
      imap.say(literals, "a OK");
    }
    try (Talk imap = new Talk(ListenerService.IMAP, "* OK")) {
      imap.say("a LOGIN " + user + " \"" + PASSWORD + "\"", "a OK");
    }
    try (Talk imap = new Talk(ListenerService.IMAP, "* OK")) {
      imap.say("a AUTHENTICATE PLAIN " + plain, "a OK");
    }
    try (Talk pop3 = new Talk(ListenerService.POP3, "+OK")) {
      pop3.say("USER " + user, "+OK");
      pop3.say("PASS " + PASSWORD, "+OK");
      pop3.say("QUIT", "+OK");
    }
    try (Talk smtp = new Talk(ListenerService.SUBMISSION, "220")) {
      smtp.say("EHLO a.example", "250 ");
      smtp.say("AUTH LOGIN", "334 ");
      smtp.say(base64(user), "334 ");
      smtp.say(base64(PASSWORD), "235 ");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jörg@müller.example",
        "Jörg <JÖRG@xn--mller-kva.example>",
        "=?utf-8?q?J=C3=B6rg?= <jo\u0308rg@mu\u0308ller.example>",
        "\"jörg\"@Müller.example",
        "jörg+shop@müller.example",
      })
  void anyEquivalentSpellingOfTheAddressIsAcceptedInFrom(String from) throws IOException {
    try (Talk smtp = new Talk(ListenerService.SUBMISSION, "220")) {
      smtp.say("EHLO a.example", "250 ");
      smtp.say("AUTH PLAIN " + base64("\0jörg@müller.example\0" + PASSWORD), "235 ");
      smtp.say("MAIL FROM:<Jörg@müller.example> SMTPUTF8", "250 ");
      smtp.say("RCPT TO:<JO\u0308RG@mu\u0308ller.example>", "250 ");
      smtp.say("DATA", "354 ");
      smtp.say("From: " + from + "\r\nSubject: x\r\n\r\nx\r\n.", "250 ");
    }
  }

  @Test
  void theAddressWithoutItsDiacriticIsRejectedInFrom() throws IOException {
    try (Talk smtp = new Talk(ListenerService.SUBMISSION, "220")) {
      smtp.say("EHLO a.example", "250 ");
      smtp.say("AUTH PLAIN " + base64("\0jörg@müller.example\0" + PASSWORD), "235 ");
      smtp.say("MAIL FROM:<jörg@müller.example> SMTPUTF8", "250 ");
      smtp.say("RCPT TO:<jörg@müller.example>", "250 ");
      smtp.say("DATA", "354 ");
      smtp.say("From: jorg@müller.example\r\nSubject: x\r\n\r\nx\r\n.", "550 ");
    }
  }

  @Test
  void aDomainIsListedByItsUnicodeOrPunycodeName() {
    for (String domain : List.of("müller.example", "xn--mller-kva.example", "MÜLLER.example")) {
      assertThat(TestNode.await(node.directory().accounts(domain)))
          .extracting(account -> account.address())
          .containsExactly("jörg@xn--mller-kva.example");
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** A connection that exchanges UTF-8 lines. */
  private static final class Talk implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader replies;

    Talk(ListenerService service, String greeting) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), node.port(service));
      socket.setSoTimeout(60_000);
      replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertThat(replies.readLine()).startsWith(greeting);
    }

    /** Sends a line, and expects the reply's last line to start with {@code answer}. */
    void say(String line, String answer) throws IOException {
      socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
      String reply = replies.readLine();
      while (reply != null && (reply.startsWith("* ") || reply.matches("\\d{3}-.*"))) {
        reply = replies.readLine();
      }
      assertThat(reply).as(line).startsWith(answer);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
