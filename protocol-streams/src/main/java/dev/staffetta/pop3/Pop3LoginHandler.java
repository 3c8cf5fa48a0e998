package dev.staffetta.pop3;

import dev.staffetta.model.Refusal;
import dev.staffetta.pop3.Pop3State.Client;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.BearerCredentials;
import dev.staffetta.sasl.BearerMechanism;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.sasl.PlainCredentials;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;

/** Handles USER with PASS, and AUTH (RFC 1939 7, RFC 5034 4, RFC 7628). */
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
    boolean offersOAuth = turn.client().connection().offersOAuth();
    Optional<BearerMechanism> bearer = BearerMechanism.named(auth.mechanism(), offersOAuth);
    BiConsumer<Pop3StepBuilder, String> exchange =
        bearer.isPresent()
            ? (t, response) -> bearer(t, bearer.get(), response)
            : Pop3LoginHandler::plain;
    if (bearer.isEmpty() && !auth.mechanism().equals("PLAIN")) {
      turn.bad(offersOAuth ? "unsupported mechanism" : "only the PLAIN mechanism is supported");
    } else if (mayComeNow(turn)) {
      turn.reset(turn.client());
      if (auth.initialResponse().isPresent()) {
        exchange.accept(turn, auth.initialResponse().get());
      } else {
        challenge(turn, "", exchange);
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

  private static void challenge(
      Pop3StepBuilder turn, String base64, BiConsumer<Pop3StepBuilder, String> exchange) {
    turn.emit(new Pop3Reply.Challenge(base64));
    turn.expect((t, line) -> response(t, line, exchange));
  }

  private static void response(
      Pop3StepBuilder turn, ByteString line, BiConsumer<Pop3StepBuilder, String> exchange) {
    turn.expect(Pop3InputHandler.COMMAND);
    String response = Pop3CommandParser.text(line).orElse("").stripTrailing();
    if (response.equals("*")) {
      turn.err("authentication cancelled");
    } else {
      exchange.accept(turn, response);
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

  private static void bearer(Pop3StepBuilder turn, BearerMechanism mechanism, String response) {
    Optional<BearerCredentials> credentials = mechanism.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("invalid " + mechanism + " response");
      return;
    }
    logIn(
        turn,
        credentials.get(),
        (t, refusal) -> {
          if (Accounts.isWrongCredentials(refusal)) {
            challenge(
                t,
                mechanism.errorChallenge(),
                (last, any) -> failed(last, BearerMechanism.REFUSED));
          } else {
            refused(t, refusal);
          }
        });
  }

  private static void logIn(Pop3StepBuilder turn, String user, String password) {
    logIn(turn, new ClientCredentials.Password(user, password), Pop3LoginHandler::refused);
  }

  private static void logIn(
      Pop3StepBuilder turn,
      ClientCredentials credentials,
      BiConsumer<Pop3StepBuilder, Refusal> onRefusal) {
    turn.expect(Pop3InputHandler.NOTHING);
    turn.ask(
        new Pop3Effect.LogIn(credentials, turn.client().connection().remote().getAddress()),
        (t, maildrop) -> {
          t.state(t.state().with(maildrop));
          t.ok("maildrop has " + maildrop.summary());
        },
        onRefusal::accept);
  }

  private static void refused(Pop3StepBuilder turn, Refusal refusal) {
    if (refusal.code() != Refusal.Code.NOPERM) {
      turn.reset(turn.client());
      turn.err(Pop3ResponseCode.of(refusal), refusal.getMessage());
      return;
    }
    failed(
        turn,
        Accounts.isSuspension(refusal) ? Accounts.SUSPENDED : "invalid user name or password");
  }

  private static void failed(Pop3StepBuilder turn, String text) {
    Client client = turn.client().withFailedLogin();
    turn.reset(client);
    if (client.failedLogins() >= turn.settings().maxFailedLogins()) {
      turn.end(Optional.of(Pop3ResponseCode.AUTH), "too many failed logins");
    } else {
      turn.err(Optional.of(Pop3ResponseCode.AUTH), text);
    }
  }
}
