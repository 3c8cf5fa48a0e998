package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import dev.staffetta.smtp.client.HopFailedException.Stage;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.time.Duration;
import java.util.function.Function;

/**
 * Handles the replies from the greeting until a message can be sent: to EHLO, STARTTLS, the second
 * EHLO, and AUTH.
 *
 * @param awaited for people
 * @param stage where it fails if it does
 * @param limit how long the server may be silent
 * @param then how it goes on with the reply
 */
record SmtpHandshakeHandler(
    String awaited,
    Stage stage,
    Function<RelayClientSettings, Duration> limit,
    Continuation<SmtpClientStepBuilder, ServerReply> then)
    implements SmtpClientInputHandler {
  /** The first one. */
  static final SmtpHandshakeHandler GREETING =
      new SmtpHandshakeHandler(
          "the server greeting",
          Stage.GREETING,
          RelayClientSettings::greeting,
          SmtpHandshakeHandler::greeted);

  @Override
  public void on(SmtpClientStepBuilder turn, ServerReply reply) {
    then.resume(turn, reply);
  }

  @Override
  public void end(SmtpClientStepBuilder turn, CloseReason end) {
    RemoteReply reply = new RemoteReply(0, end.isTls() ? "4.7.5" : "4.4.2", end.why());
    fail(turn, end.isTls() ? Stage.TLS : stage, reply, false);
  }

  @Override
  public Duration timeout(RelayClientSettings settings) {
    return limit.apply(settings);
  }

  /** Says a command and goes on with the reply. */
  private static void ask(
      SmtpClientStepBuilder turn,
      String command,
      String verb,
      Stage stage,
      Continuation<SmtpClientStepBuilder, ServerReply> then) {
    turn.sendCommands(command);
    turn.expect(
        new SmtpHandshakeHandler("the reply to " + verb, stage, RelayClientSettings::hello, then));
  }

  private static void greeted(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.isPositive()) {
      sayHello(turn);
    } else {
      refused(turn, Stage.GREETING, reply);
    }
  }

  private static void sayHello(SmtpClientStepBuilder turn) {
    String hello =
        SmtpCommandWriter.hello(turn.rules().isLmtp() ? "LHLO" : "EHLO", turn.rules().ownName());
    ask(turn, hello, "EHLO", Stage.HELLO, SmtpHandshakeHandler::helloAnswered);
  }

  private static void helloAnswered(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.isPositive()) {
      known(turn, EhloExtensions.of(reply));
    } else if (!turn.rules().isLmtp() && reply.isPermanent()) {
      // RFC 5321 3.2, 4.1.4: whatever it has against EHLO, it may take HELO.
      String hello = SmtpCommandWriter.hello("HELO", turn.rules().ownName());
      ask(turn, hello, "HELO", Stage.HELLO, SmtpHandshakeHandler::oldHelloAnswered);
    } else {
      refused(turn, Stage.HELLO, reply);
    }
  }

  private static void oldHelloAnswered(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.isPositive()) {
      known(turn, EhloExtensions.NONE);
    } else {
      refused(turn, Stage.HELLO, reply);
    }
  }

  private static void known(SmtpClientStepBuilder turn, EhloExtensions offered) {
    turn.state(turn.state().offering(offered));
    HopSecurity.Mode mode = turn.rules().hop().security().mode();
    boolean isWanted = mode != HopSecurity.Mode.PLAIN && !turn.state().isTls();
    if (isWanted && offered.hasStartTls()) {
      ask(turn, SmtpCommandWriter.STARTTLS, "STARTTLS", Stage.TLS, SmtpHandshakeHandler::startTls);
    } else if (isWanted && mode == HopSecurity.Mode.REQUIRED) {
      failed(turn, Stage.TLS, "4.7.4", "TLS is required, but the server does not offer it");
    } else {
      logIn(turn);
    }
  }

  private static void startTls(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.isPositive()) {
      turn.emit(new SmtpClientOutput.StartTls());
      turn.state(turn.state().startingTls());
      sayHello(turn);
    } else if (turn.rules().hop().security().mode() == HopSecurity.Mode.OPPORTUNISTIC
        && reply.code() != ServerReply.CLOSING) {
      logIn(turn);
    } else {
      refused(turn, Stage.TLS, reply);
    }
  }

  private static void logIn(SmtpClientStepBuilder turn) {
    if (turn.rules().hop().login().isEmpty()) {
      opened(turn);
      return;
    }
    NextHop.AuthCredentials login = turn.rules().hop().login().get();
    if (!turn.state().isTls()) {
      failed(turn, Stage.LOGIN, "4.7.11", "authentication requires TLS, which is not active");
    } else if (turn.state().offered().hasAuthMechanism("PLAIN")) {
      ask(
          turn,
          SmtpCommandWriter.authPlain(login),
          "AUTH",
          Stage.LOGIN,
          SmtpHandshakeHandler::loggedIn);
    } else if (turn.state().offered().hasAuthMechanism("LOGIN")) {
      Continuation<SmtpClientStepBuilder, ServerReply> password =
          (t, challenge) -> respond(t, challenge, login.password(), SmtpHandshakeHandler::loggedIn);
      Continuation<SmtpClientStepBuilder, ServerReply> user =
          (t, challenge) -> respond(t, challenge, login.user(), password);
      ask(turn, "AUTH LOGIN\r\n", "AUTH", Stage.LOGIN, user);
    } else {
      failed(turn, Stage.LOGIN, "4.7.4", "the server offers neither AUTH PLAIN nor AUTH LOGIN");
    }
  }

  private static void respond(
      SmtpClientStepBuilder turn,
      ServerReply challenge,
      String response,
      Continuation<SmtpClientStepBuilder, ServerReply> then) {
    if (challenge.isIntermediate()) {
      ask(turn, SmtpCommandWriter.base64(response), "AUTH", Stage.LOGIN, then);
    } else {
      refused(turn, Stage.LOGIN, challenge);
    }
  }

  private static void loggedIn(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.isPositive()) {
      opened(turn);
    } else {
      refused(turn, Stage.LOGIN, reply);
    }
  }

  private static void opened(SmtpClientStepBuilder turn) {
    turn.start(new SmtpClientEffect.Opened());
    turn.expect(new SmtpClientInputHandler.Idle());
  }

  private static void refused(SmtpClientStepBuilder turn, Stage stage, ServerReply reply) {
    RemoteReply remote = reply.remote();
    fail(
        turn,
        stage,
        reply.code() >= 400
            ? remote
            : new RemoteReply(reply.code(), "4.5.0", "unexpected reply: " + remote.text()),
        reply.code() != ServerReply.CLOSING);
  }

  private static void failed(SmtpClientStepBuilder turn, Stage stage, String status, String text) {
    fail(turn, stage, new RemoteReply(0, status, text), true);
  }

  private static void fail(
      SmtpClientStepBuilder turn, Stage stage, RemoteReply reply, boolean saysQuit) {
    turn.start(new SmtpClientEffect.OpenFailed(new HopFailedException(stage, reply)));
    if (saysQuit) {
      turn.sendCommands(SmtpCommandWriter.QUIT);
    }
    turn.close();
  }
}
