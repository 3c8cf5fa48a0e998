package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import dev.staffetta.smtp.client.HopFailedException.Stage;
import dev.staffetta.wire.Asked.Then;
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
record Opening(
    String awaited,
    Stage stage,
    Function<RelayClientSettings, Duration> limit,
    Then<Turn, ServerReply> then)
    implements Reading {
  /** The first one. */
  static final Opening GREETING =
      new Opening("its greeting", Stage.GREETING, RelayClientSettings::greeting, Opening::greeted);

  @Override
  public void on(Turn turn, ServerReply reply) {
    then.go(turn, reply);
  }

  @Override
  public void end(Turn turn, End end) {
    RemoteReply reply = new RemoteReply(0, end.isTls() ? "4.7.5" : "4.4.2", end.why());
    fail(turn, end.isTls() ? Stage.TLS : stage, reply, false);
  }

  @Override
  public Duration timeout(RelayClientSettings settings) {
    return limit.apply(settings);
  }

  /** Says a command and goes on with the reply. */
  private static void ask(
      Turn turn, String command, String verb, Stage stage, Then<Turn, ServerReply> then) {
    turn.say(command);
    turn.read(new Opening("the answer to " + verb, stage, RelayClientSettings::hello, then));
  }

  private static void greeted(Turn turn, ServerReply reply) {
    if (reply.isPositive()) {
      sayHello(turn);
    } else {
      refused(turn, Stage.GREETING, reply);
    }
  }

  private static void sayHello(Turn turn) {
    String hello =
        CommandGrammar.hello(turn.rules().isLmtp() ? "LHLO" : "EHLO", turn.rules().ownName());
    ask(turn, hello, "EHLO", Stage.HELLO, Opening::helloAnswered);
  }

  private static void helloAnswered(Turn turn, ServerReply reply) {
    if (reply.isPositive()) {
      known(turn, Extensions.of(reply));
    } else if (!turn.rules().isLmtp() && reply.isPermanent()) {
      // RFC 5321 3.2, 4.1.4: whatever it has against EHLO, it may take HELO.
      String hello = CommandGrammar.hello("HELO", turn.rules().ownName());
      ask(turn, hello, "HELO", Stage.HELLO, Opening::oldHelloAnswered);
    } else {
      refused(turn, Stage.HELLO, reply);
    }
  }

  private static void oldHelloAnswered(Turn turn, ServerReply reply) {
    if (reply.isPositive()) {
      known(turn, Extensions.NONE);
    } else {
      refused(turn, Stage.HELLO, reply);
    }
  }

  private static void known(Turn turn, Extensions offered) {
    turn.state(turn.state().offering(offered));
    HopSecurity.Mode mode = turn.rules().hop().security().mode();
    boolean isWanted = mode != HopSecurity.Mode.PLAIN && !turn.state().isTls();
    if (isWanted && offered.hasStartTls()) {
      ask(turn, CommandGrammar.STARTTLS, "STARTTLS", Stage.TLS, Opening::startTls);
    } else if (isWanted && mode == HopSecurity.Mode.REQUIRED) {
      failed(turn, Stage.TLS, "4.7.4", "TLS is required, but the server does not offer it");
    } else {
      logIn(turn);
    }
  }

  private static void startTls(Turn turn, ServerReply reply) {
    if (reply.isPositive()) {
      turn.say(new ClientOutput.StartTls());
      turn.state(turn.state().startingTls());
      sayHello(turn);
    } else if (turn.rules().hop().security().mode() == HopSecurity.Mode.OPPORTUNISTIC
        && reply.code() != ServerReply.CLOSING) {
      logIn(turn);
    } else {
      refused(turn, Stage.TLS, reply);
    }
  }

  private static void logIn(Turn turn) {
    if (turn.rules().hop().login().isEmpty()) {
      opened(turn);
      return;
    }
    Hop.Login login = turn.rules().hop().login().get();
    if (!turn.state().isTls()) {
      failed(turn, Stage.LOGIN, "4.7.11", "a password is not sent without TLS, which there is not");
    } else if (turn.state().offered().hasLogin("PLAIN")) {
      ask(turn, CommandGrammar.authPlain(login), "AUTH", Stage.LOGIN, Opening::loggedIn);
    } else if (turn.state().offered().hasLogin("LOGIN")) {
      Then<Turn, ServerReply> password =
          (t, challenge) -> respond(t, challenge, login.password(), Opening::loggedIn);
      Then<Turn, ServerReply> user =
          (t, challenge) -> respond(t, challenge, login.user(), password);
      ask(turn, "AUTH LOGIN\r\n", "AUTH", Stage.LOGIN, user);
    } else {
      failed(turn, Stage.LOGIN, "4.7.4", "the server offers neither AUTH PLAIN nor AUTH LOGIN");
    }
  }

  private static void respond(
      Turn turn, ServerReply challenge, String response, Then<Turn, ServerReply> then) {
    if (challenge.isIntermediate()) {
      ask(turn, CommandGrammar.base64(response), "AUTH", Stage.LOGIN, then);
    } else {
      refused(turn, Stage.LOGIN, challenge);
    }
  }

  private static void loggedIn(Turn turn, ServerReply reply) {
    if (reply.isPositive()) {
      opened(turn);
    } else {
      refused(turn, Stage.LOGIN, reply);
    }
  }

  private static void opened(Turn turn) {
    turn.start(new ClientEffect.Opened());
    turn.read(new Reading.Idle());
  }

  private static void refused(Turn turn, Stage stage, ServerReply reply) {
    RemoteReply remote = reply.remote();
    fail(
        turn,
        stage,
        reply.code() >= 400
            ? remote
            : new RemoteReply(
                reply.code(), "4.5.0", "not an answer to expect here: " + remote.text()),
        reply.code() != ServerReply.CLOSING);
  }

  private static void failed(Turn turn, Stage stage, String status, String text) {
    fail(turn, stage, new RemoteReply(0, status, text), true);
  }

  private static void fail(Turn turn, Stage stage, RemoteReply reply, boolean saysQuit) {
    turn.start(new ClientEffect.OpenFailed(new HopFailedException(stage, reply)));
    if (saysQuit) {
      turn.say(CommandGrammar.QUIT);
    }
    turn.close();
  }
}
