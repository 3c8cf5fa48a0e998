package dev.staffetta.pop3;

import dev.staffetta.pop3.Pop3State.Client;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sasl.PlainCredentials;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Handles USER with PASS, and AUTH PLAIN (RFC 1939 7, RFC 5034 4). */
final class LoggingIn {
  private LoggingIn() {}

  /** Says yes to any name: who has an account here is nobody's business. */
  static void user(Turn turn, Pop3Command.User user) {
    if (mayComeNow(turn)) {
      turn.state(turn.state().withUser(user.name()));
      turn.ok("send the password");
    }
  }

  static void pass(Turn turn, Pop3Command.Pass pass) {
    if (!mayComeNow(turn)) {
      return;
    }
    turn.state()
        .user()
        .ifPresentOrElse(
            user -> logIn(turn, user, pass.password()), () -> turn.bad("USER comes before PASS"));
  }

  static void auth(Turn turn, Pop3Command.Auth auth) {
    if (!auth.mechanism().equals("PLAIN")) {
      turn.bad("the only mechanism is PLAIN");
    } else if (mayComeNow(turn)) {
      turn.beginAnew(turn.client());
      if (auth.initialResponse().isPresent()) {
        plain(turn, auth.initialResponse().get());
      } else {
        turn.say(new Pop3Reply.Challenge());
        turn.read(LoggingIn::response);
      }
    }
  }

  /** Whether a password may; if not, says so. */
  private static boolean mayComeNow(Turn turn) {
    if (!turn.client().maySendPassword()) {
      turn.bad("no passwords in plain text: start TLS first");
    }
    return turn.client().maySendPassword();
  }

  /** The client's response to the empty challenge. */
  private static void response(Turn turn, ByteString line) {
    turn.read(Reading.COMMAND);
    String response = Pop3Grammar.text(line).orElse("").stripTrailing();
    if (response.equals("*")) {
      turn.err("authentication cancelled");
    } else {
      plain(turn, response);
    }
  }

  private static void plain(Turn turn, String response) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("that is no response of the mechanism PLAIN");
    } else if (credentials.get().isForAnother()) {
      turn.err(Optional.of(ResponseCode.AUTH), "nobody may act as somebody else");
    } else {
      logIn(turn, credentials.get().user(), credentials.get().password());
    }
  }

  private static void logIn(Turn turn, String user, String password) {
    turn.read(Reading.NOTHING);
    turn.ask(
        new Pop3Effect.LogIn(user, password, turn.client().connection().remote().getAddress()),
        (t, maildrop) -> {
          t.state(t.state().with(maildrop));
          t.ok("maildrop has " + maildrop.summary());
        },
        LoggingIn::refused);
  }

  private static void refused(Turn turn, Refusal refusal) {
    if (refusal.code() != Refusal.Code.NOPERM) {
      turn.beginAnew(turn.client());
      turn.err(ResponseCode.of(refusal), refusal.getMessage());
      return;
    }
    Client client = turn.client().withFailedLogin();
    turn.beginAnew(client);
    if (client.failedLogins() >= turn.settings().maxFailedLogins()) {
      turn.end(Optional.of(ResponseCode.AUTH), "too many failed logins");
    } else {
      turn.err(Optional.of(ResponseCode.AUTH), "user or password is wrong");
    }
  }
}
