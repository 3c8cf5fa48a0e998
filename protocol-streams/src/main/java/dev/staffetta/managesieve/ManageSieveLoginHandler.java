package dev.staffetta.managesieve;

import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.PlainCredentials;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** AUTHENTICATE with the mechanism PLAIN (RFC 5804 2.1, RFC 4616). */
final class ManageSieveLoginHandler {
  private ManageSieveLoginHandler() {}

  static void authenticate(ManageSieveStepBuilder turn, ManageSieveCommand.Authenticate command) {
    if (!command.mechanism().equals("PLAIN")) {
      turn.bad("only the PLAIN mechanism is supported");
    } else if (!turn.state().maySendPassword()) {
      turn.no(
          Optional.of(ManageSieveReplies.Code.ENCRYPT_NEEDED),
          "plaintext authentication is disabled; use STARTTLS first");
    } else if (command.initialResponse().isPresent()) {
      plain(turn, command.initialResponse().get());
    } else {
      turn.sendBytes(ManageSieveReplies.line(ManageSieveReplies.string("")));
      turn.expect(ManageSieveLoginHandler::response);
    }
  }

  /** The client's response to the empty challenge. */
  private static void response(ManageSieveStepBuilder turn, ByteString bytes) {
    turn.expect(ManageSieveInputHandler.COMMAND);
    String response = ManageSieveCommandParser.string(bytes).orElse("");
    if (response.equals("*")) {
      turn.no(Optional.empty(), "authentication cancelled");
    } else {
      plain(turn, response);
    }
  }

  private static void plain(ManageSieveStepBuilder turn, String response) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("invalid PLAIN response");
    } else if (credentials.get().isImpersonation()) {
      failed(turn, "logging in as another user (authzid) is not permitted");
    } else {
      turn.ask(
          new ManageSieveEffect.LogIn(
              credentials.get().user(),
              credentials.get().password(),
              turn.state().connection().remote().getAddress()),
          (t, login) -> {
            t.state(t.state().loggedIn(login));
            t.limitCommands();
            t.ok("logged in");
          },
          ManageSieveLoginHandler::refused);
    }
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
