package dev.staffetta.smtp.session;

import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.BearerCredentials;
import dev.staffetta.sasl.BearerMechanism;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.sasl.CredentialDecoder;
import dev.staffetta.sasl.PlainCredentials;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.grammar.SmtpCommand;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Handles the client's response to a SASL challenge (RFC 4954 4).
 *
 * @param mechanism how the response is to be read
 * @param user LOGIN's, once it is known
 */
record SaslExchange(Mechanism mechanism, Optional<String> user) implements SmtpInputHandler {
  /** The mechanisms that EHLO offers. */
  enum Mechanism {
    /** RFC 4616. */
    PLAIN,
    /** Never a standard, spoken by all: a user name, then a password. */
    LOGIN,
    /** See {@link BearerMechanism}. */
    OAUTHBEARER,
    XOAUTH2,
    /** Not offered: the end of either, after its error challenge (RFC 7628 3.2.3). */
    REFUSED_TOKEN
  }

  private static final String ASK_USER = base64("Username:");
  private static final String ASK_PASSWORD = base64("Password:");

  private static final SmtpReply MALFORMED =
      SmtpReply.of(501, "5.5.2", "cannot decode the response");

  /** Starts the exchange. */
  static void begin(SmtpStepBuilder turn, SmtpCommand.Auth auth) {
    boolean offersOAuth = turn.state().connection().offersOAuth();
    if (BearerMechanism.named(auth.mechanism(), offersOAuth).isPresent()) {
      begin(turn, Mechanism.valueOf(auth.mechanism()), "", auth.initialResponse());
      return;
    }
    switch (auth.mechanism()) {
      case "PLAIN" -> begin(turn, Mechanism.PLAIN, "", auth.initialResponse());
      case "LOGIN" -> begin(turn, Mechanism.LOGIN, ASK_USER, auth.initialResponse());
      default ->
          turn.protocolError(
              SmtpReply.of(
                  504,
                  "5.5.4",
                  offersOAuth
                      ? "unsupported mechanism"
                      : "supported mechanisms are PLAIN and LOGIN"));
    }
  }

  private static void begin(
      SmtpStepBuilder turn,
      Mechanism mechanism,
      String firstChallenge,
      Optional<String> initialResponse) {
    SaslExchange exchange = new SaslExchange(mechanism, Optional.empty());
    if (initialResponse.isPresent()) {
      exchange.response(turn, initialResponse.get());
    } else {
      exchange.challenge(turn, firstChallenge);
    }
  }

  @Override
  public void on(SmtpStepBuilder turn, SmtpFrame frame) {
    turn.expect(new SmtpCommandLineHandler());
    if (frame instanceof SmtpFrame.Line line) {
      // White space at the end of a line means nothing (RFC 5321 4.1.1).
      String response = line.text().decodeString(StandardCharsets.ISO_8859_1).stripTrailing();
      if (response.equals("*")) {
        turn.protocolError(SmtpReply.of(501, "5.7.0", "authentication cancelled"));
      } else {
        response(turn, response);
      }
    } else if (frame instanceof SmtpFrame.BadLine bad) {
      turn.protocolError(
          switch (bad.fault()) {
            case TOO_LONG -> SmtpReply.of(500, "5.5.6", "authentication exchange line is too long");
            case BARE_CR_OR_LF -> SmtpCommandLineHandler.BARE_CR_OR_LF;
          });
    } else {
      turn.unexpectedFrame();
    }
  }

  private void response(SmtpStepBuilder turn, String base64) {
    switch (mechanism) {
      case PLAIN -> plain(turn, base64);
      case LOGIN -> login(turn, base64);
      case OAUTHBEARER -> bearer(turn, BearerMechanism.OAUTHBEARER, base64);
      case XOAUTH2 -> bearer(turn, BearerMechanism.XOAUTH2, base64);
      case REFUSED_TOKEN ->
          turn.refuseAuthentication(SmtpReply.of(535, "5.7.8", BearerMechanism.REFUSED));
    }
  }

  private static void plain(SmtpStepBuilder turn, String base64) {
    Optional<PlainCredentials> credentials = PlainCredentials.parse(base64);
    if (credentials.isEmpty()) {
      turn.protocolError(MALFORMED);
    } else if (credentials.get().isImpersonation()) {
      turn.refuseAuthentication(
          SmtpReply.of(535, "5.7.8", "logging in as another user (authzid) is not permitted"));
    } else {
      verify(turn, credentials.get().user(), credentials.get().password());
    }
  }

  private void login(SmtpStepBuilder turn, String base64) {
    Optional<String> text = decoded(base64);
    if (text.isEmpty()) {
      turn.protocolError(MALFORMED);
    } else if (user.isEmpty()) {
      new SaslExchange(mechanism, text).challenge(turn, ASK_PASSWORD);
    } else {
      verify(turn, user.get(), text.get());
    }
  }

  private static void bearer(SmtpStepBuilder turn, BearerMechanism bearer, String base64) {
    Optional<BearerCredentials> credentials = bearer.parse(base64);
    if (credentials.isEmpty()) {
      turn.protocolError(MALFORMED);
      return;
    }
    verify(
        turn,
        credentials.get(),
        (t, refusal) -> {
          if (Accounts.isWrongCredentials(refusal)) {
            new SaslExchange(Mechanism.REFUSED_TOKEN, Optional.empty())
                .challenge(t, bearer.errorChallenge());
          } else {
            refused(t, refusal);
          }
        });
  }

  private static void verify(SmtpStepBuilder turn, String user, String password) {
    verify(turn, new ClientCredentials.Password(user, password), SaslExchange::refused);
  }

  private static void verify(
      SmtpStepBuilder turn,
      ClientCredentials credentials,
      BiConsumer<SmtpStepBuilder, Refusal> onRefusal) {
    turn.ask(
        new SmtpEffect.LogIn(credentials, turn.state().connection().remote().getAddress()),
        (t, login) -> {
          t.state(t.state().with(login));
          t.emit(SmtpReply.of(235, "2.7.0", "authentication succeeded"));
        },
        onRefusal::accept);
  }

  /** RFC 4954 6. */
  private static void refused(SmtpStepBuilder turn, Refusal refusal) {
    if (refusal.code() == Refusal.Code.UNAVAILABLE) {
      turn.emit(SmtpReply.of(454, "4.7.0", "temporary authentication failure, try again later"));
    } else {
      turn.refuseAuthentication(
          SmtpReply.of(
              535,
              "5.7.8",
              Accounts.isSuspension(refusal)
                  ? Accounts.SUSPENDED
                  : "invalid user name or password"));
    }
  }

  private void challenge(SmtpStepBuilder turn, String base64) {
    turn.emit(SmtpReply.plain(334, base64));
    turn.expect(this);
  }

  private static Optional<String> decoded(String base64) {
    try {
      byte[] octets = Base64.getDecoder().decode(base64.equals("=") ? "" : base64);
      return Optional.of(CredentialDecoder.of(octets));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
