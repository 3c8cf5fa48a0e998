package dev.staffetta.managesieve;

import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.BearerMechanism;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.sasl.PlainCredentials;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;

/** Handles AUTHENTICATE (RFC 5804 2.1, RFC 4616, RFC 7628). */
final class ManageSieveLoginHandler {
  private ManageSieveLoginHandler() {}

  static void authenticate(ManageSieveStepBuilder turn, ManageSieveCommand.Authenticate command) {
    boolean offersOAuth = turn.state().connection().offersOAuth();
    Optional<BearerMechanism> bearer = BearerMechanism.named(command.mechanism(), offersOAuth);
    BiConsumer<ManageSieveStepBuilder, String> exchange =
        bearer.isPresent()
            ? (t, response) -> bearer(t, bearer.get(), response)
            : ManageSieveLoginHandler::plain;
    if (bearer.isEmpty() && !command.mechanism().equals("PLAIN")) {
      turn.bad(offersOAuth ? "unsupported mechanism" : "only the PLAIN mechanism is supported");
    } else if (!turn.state().maySendPassword()) {
      turn.no(
          Optional.of(ManageSieveReplies.Code.ENCRYPT_NEEDED),
          "plaintext authentication is disabled; use STARTTLS first");
    } else if (command.initialResponse().isPresent()) {
      exchange.accept(turn, command.initialResponse().get());
    } else {
      challenge(turn, "", exchange);
    }
  }

  private static void challenge(
      ManageSieveStepBuilder turn,
      String base64,
      BiConsumer<ManageSieveStepBuilder, String> exchange) {
    turn.sendBytes(ManageSieveReplies.line(ManageSieveReplies.string(base64)));
    turn.expect((t, bytes) -> response(t, bytes, exchange));
  }

  private static void response(
      ManageSieveStepBuilder turn,
      ByteString bytes,
      BiConsumer<ManageSieveStepBuilder, String> exchange) {
    turn.expect(ManageSieveInputHandler.COMMAND);
    String response = ManageSieveCommandParser.string(bytes).orElse("");
    if (response.equals("*")) {
      turn.no(Optional.empty(), "authentication cancelled");
    } else {
      exchange.accept(turn, response);
    }
  }

  private static void plain(ManageSieveStepBuilder turn, String response) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("invalid PLAIN response");
    } else if (credentials.get().isImpersonation()) {
      failed(turn, "logging in as another user (authzid) is not permitted");
    } else {
      logIn(
          turn,
          new ClientCredentials.Password(credentials.get().user(), credentials.get().password()),
          ManageSieveLoginHandler::refused);
    }
  }

  private static void bearer(
      ManageSieveStepBuilder turn, BearerMechanism mechanism, String response) {
    mechanism
        .parse(response)
        .ifPresentOrElse(
            credentials ->
                logIn(turn, credentials, (t, refusal) -> tokenRefused(t, mechanism, refusal)),
            () -> turn.bad("invalid " + mechanism + " response"));
  }

  private static void tokenRefused(
      ManageSieveStepBuilder turn, BearerMechanism mechanism, Refusal refusal) {
    if (Accounts.isWrongCredentials(refusal)) {
      challenge(turn, mechanism.errorChallenge(), (t, any) -> failed(t, BearerMechanism.REFUSED));
    } else {
      refused(turn, refusal);
    }
  }

  private static void logIn(
      ManageSieveStepBuilder turn,
      ClientCredentials credentials,
      BiConsumer<ManageSieveStepBuilder, Refusal> onRefusal) {
    turn.ask(
        new ManageSieveEffect.LogIn(credentials, turn.state().connection().remote().getAddress()),
        (t, login) -> {
          t.state(t.state().loggedIn(login));
          t.limitCommands();
          t.ok("logged in");
        },
        onRefusal::accept);
  }

  private static void refused(ManageSieveStepBuilder turn, Refusal refusal) {
    if (refusal.code() == Refusal.Code.NOPERM) {
      failed(
          turn,
          Accounts.isSuspension(refusal) ? Accounts.SUSPENDED : "invalid user name or password");
    } else {
      turn.no(refusal);
    }
  }

  private static void failed(ManageSieveStepBuilder turn, String text) {
    turn.state(turn.state().withFailedLogin());
    if (turn.state().failedLogins() >= turn.settings().maxFailedLogins()) {
      turn.bye(text + "; too many failed logins");
    } else {
      turn.no(Optional.empty(), text);
    }
  }
}
