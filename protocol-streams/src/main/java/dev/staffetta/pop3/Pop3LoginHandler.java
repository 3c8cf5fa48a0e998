package dev.staffetta.pop3;

import dev.staffetta.model.Refusal;
import dev.staffetta.pop3.Pop3State.Client;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.PlainCredentials;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Handles USER with PASS, and AUTH PLAIN (RFC 1939 7, RFC 5034 4). */
final class Pop3LoginHandler {
  private Pop3LoginHandler() {}

  /** Says yes to any name: who has an account here is nobody's business. */
  static void user(Pop3StepBuilder turn, Pop3Command.User user) {
    if (mayComeNow(turn)) {
      turn.state(turn.state().withUser(user.name()));
      turn.ok("send the password");
    }
  }

  static void pass(Pop3StepBuilder turn, Pop3Command.Pass pass) {
    if (!mayComeNow(turn)) {
      return;
    }
    turn.state()
        .user()
        .ifPresentOrElse(
            user -> logIn(turn, user, pass.password()), () -> turn.bad("send USER before PASS"));
  }

  static void auth(Pop3StepBuilder turn, Pop3Command.Auth auth) {
    if (!auth.mechanism().equals("PLAIN")) {
      turn.bad("only the PLAIN mechanism is supported");
    } else if (mayComeNow(turn)) {
      turn.reset(turn.client());
      if (auth.initialResponse().isPresent()) {
        plain(turn, auth.initialResponse().get());
      } else {
        turn.emit(new Pop3Reply.Challenge());
        turn.expect(Pop3LoginHandler::response);
      }
    }
  }

  /** Whether a password may; if not, says so. */
  private static boolean mayComeNow(Pop3StepBuilder turn) {
    if (!turn.client().maySendPassword()) {
      turn.bad("plaintext authentication is disabled; use STLS first");
    }
    return turn.client().maySendPassword();
  }

  /** The client's response to the empty challenge. */
  private static void response(Pop3StepBuilder turn, ByteString line) {
    turn.expect(Pop3InputHandler.COMMAND);
    String response = Pop3CommandParser.text(line).orElse("").stripTrailing();
    if (response.equals("*")) {
      turn.err("authentication cancelled");
    } else {
      plain(turn, response);
    }
  }

  private static void plain(Pop3StepBuilder turn, String response) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("invalid PLAIN response");
    } else if (credentials.get().isImpersonation()) {
      turn.err(
          Optional.of(Pop3ResponseCode.AUTH),
          "logging in as another user (authzid) is not permitted");
    } else {
      logIn(turn, credentials.get().user(), credentials.get().password());
    }
  }

  private static void logIn(Pop3StepBuilder turn, String user, String password) {
    turn.expect(Pop3InputHandler.NOTHING);
    turn.ask(
        new Pop3Effect.LogIn(user, password, turn.client().connection().remote().getAddress()),
        (t, maildrop) -> {
          t.state(t.state().with(maildrop));
          t.ok("maildrop has " + maildrop.summary());
        },
        Pop3LoginHandler::refused);
  }

  private static void refused(Pop3StepBuilder turn, Refusal refusal) {
    if (refusal.code() != Refusal.Code.NOPERM) {
      turn.reset(turn.client());
      turn.err(Pop3ResponseCode.of(refusal), refusal.getMessage());
      return;
    }
    Client client = turn.client().withFailedLogin();
    turn.reset(client);
    if (client.failedLogins() >= turn.settings().maxFailedLogins()) {
      turn.end(Optional.of(Pop3ResponseCode.AUTH), "too many failed logins");
    } else {
      turn.err(
          Optional.of(Pop3ResponseCode.AUTH),
          Accounts.isSuspension(refusal) ? Accounts.SUSPENDED : "invalid user name or password");
    }
  }
}
