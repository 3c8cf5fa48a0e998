package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.BearerCredentials;
import dev.staffetta.sasl.BearerMechanism;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.sasl.PlainCredentials;
import dev.staffetta.wire.ConnectionLogin;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Handles LOGIN and AUTHENTICATE (RFC 3501 6.2.2, 6.2.3; RFC 4616; RFC 4959; RFC 7628). */
final class ImapLoginHandler {
  private ImapLoginHandler() {}

  /** AUTHENTICATE: with an initial response, or asks for the response. */
  static void authenticate(ImapStepBuilder turn, ImapCommand.Authenticate command) {
    boolean offersOAuth = turn.state().connection().offersOAuth();
    Optional<BearerMechanism> bearer = BearerMechanism.named(command.mechanism(), offersOAuth);
    BiConsumer<ImapStepBuilder, String> exchange =
        bearer.isPresent()
            ? (t, response) -> bearer(t, bearer.get(), response)
            : ImapLoginHandler::plain;
    if (bearer.isEmpty() && !command.mechanism().equals("PLAIN")) {
      turn.no(
          ImapResponseCode.CANNOT,
          offersOAuth ? "Unsupported mechanism" : "Only the PLAIN mechanism is supported");
    } else if (!turn.state().allowsPassword()) {
      refusePlainText(turn);
    } else if (command.initialResponse().isPresent()) {
      exchange.accept(turn, command.initialResponse().get());
    } else {
      turn.send("+ ");
      turn.setInputHandler(new SaslResponseHandler(exchange));
    }
  }

  /** Waits for the client's response to a challenge. */
  record SaslResponseHandler(BiConsumer<ImapStepBuilder, String> exchange)
      implements ImapInputHandler {
    @Override
    public void onFrame(ImapStepBuilder turn, ImapFrame frame) {
      if (frame instanceof ImapFrame.Line line) {
        turn.setInputHandler(ImapInputHandler.COMMAND);
        String response = line.text().decodeString(StandardCharsets.ISO_8859_1);
        if (response.equals("*")) {
          turn.bad("AUTHENTICATE was cancelled");
        } else {
          exchange.accept(turn, response);
        }
      } else if (frame instanceof ImapFrame.LineWithLiteral ahead) {
        RejectedCommandSkipper.refuse(
            turn,
            Optional.of(ahead.literal()),
            t -> t.bad("The response must be one line of Base64"));
      } else if (frame instanceof ImapFrame.OverlongLine overlong) {
        RejectedCommandSkipper.refuse(
            turn, overlong.literal(), t -> t.bad("The response must be one short line of Base64"));
      }
    }
  }

  private static void plain(ImapStepBuilder turn, String response) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(response);
    if (credentials.isEmpty()) {
      turn.bad(
          "The PLAIN response must be [authzid] NUL user NUL password, in UTF-8 and" + " Base64");
    } else if (credentials.get().isImpersonation()) {
      failed(
          turn,
          ImapResponseCode.AUTHORIZATIONFAILED,
          "Logging in as another user (authzid) is not permitted");
    } else {
      login(turn, credentials.get().user(), credentials.get().password(), "AUTHENTICATE");
    }
  }

  private static void bearer(ImapStepBuilder turn, BearerMechanism mechanism, String response) {
    Optional<BearerCredentials> credentials = mechanism.parse(response);
    if (credentials.isEmpty()) {
      turn.bad("The " + mechanism + " response is malformed");
      return;
    }
    turn.ask(
        new ImapEffect.LogIn(credentials.get(), turn.state().connection().remote().getAddress()),
        (t, login) -> loggedIn(t, login, "AUTHENTICATE"),
        (t, refusal) -> {
          if (Accounts.isWrongCredentials(refusal)) {
            t.send("+ " + mechanism.errorChallenge());
            t.setInputHandler(
                new SaslResponseHandler(
                    (last, any) ->
                        failed(
                            last, ImapResponseCode.AUTHENTICATIONFAILED, BearerMechanism.REFUSED)));
          } else {
            refused(t, refusal);
          }
        });
  }

  /** Logs in by a password. */
  static void login(ImapStepBuilder turn, String user, String password, String command) {
    if (!turn.state().allowsPassword()) {
      refusePlainText(turn);
      return;
    }
    turn.ask(
        new ImapEffect.LogIn(
            new ClientCredentials.Password(user, password),
            turn.state().connection().remote().getAddress()),
        (t, login) -> loggedIn(t, login, command),
        ImapLoginHandler::refused);
  }

  private static void loggedIn(ImapStepBuilder turn, ConnectionLogin login, String command) {
    turn.logIn(login);
    // No CAPABILITY code here (RFC 3501 7.1 allows it): Commons Net takes a tagged line of more
    // than some 80 octets for no reply at all. Clients ask anew for what changed by logging in.
    turn.okWithoutUpdates(ImapResponseCode.NONE, command + " completed");
  }

  private static void refused(ImapStepBuilder turn, Refusal refusal) {
    if (refusal.code() == Refusal.Code.UNAVAILABLE) {
      turn.no(refusal);
    } else if (Accounts.isSuspension(refusal)) {
      failed(turn, ImapResponseCode.CONTACTADMIN, Accounts.SUSPENDED);
    } else {
      // Whether the user or the password was wrong is nobody's business (RFC 5530 3).
      failed(turn, ImapResponseCode.AUTHENTICATIONFAILED, "Invalid user name or password");
    }
  }

  private static void failed(ImapStepBuilder turn, ImapResponseCode code, String text) {
    turn.no(code, text);
    int failures = turn.state().failedLogins() + 1;
    turn.state(turn.state().withFailedLogins(failures));
    if (failures >= turn.settings().maxFailedLogins()) {
      turn.bye(ImapResponseCode.NONE, "Too many failed logins");
    }
  }

  private static void refusePlainText(ImapStepBuilder turn) {
    turn.no(
        ImapResponseCode.PRIVACYREQUIRED,
        "Plaintext authentication is disabled; use STARTTLS first");
  }
}
