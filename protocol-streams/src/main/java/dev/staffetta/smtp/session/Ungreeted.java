package dev.staffetta.smtp.session;

import dev.staffetta.ports.Examiner.Offence;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.grammar.SmtpReply;

/**
 * Handles input while the greeting is delayed and the client should stay silent (RFC 5321 4.3.1). A
 * client that talks early is greeted at once, so that it is still served, and the violation is
 * recorded.
 */
record Ungreeted() implements Reading {
  /** Begins a session whose client has to wait, it may be for no time. */
  static void begin(Turn turn) {
    turn.read(new Ungreeted());
    turn.ask(
        new SmtpEffect.Welcome(turn.state().connection().remote().getAddress()),
        (t, waited) -> greetUnlessGreeted(t),
        (t, refusal) -> greetUnlessGreeted(t));
  }

  private static void greetUnlessGreeted(Turn turn) {
    if (turn.state().reading() instanceof Ungreeted) {
      greet(turn);
    }
  }

  /** RFC 5321 4.2. */
  static void greet(Turn turn) {
    turn.say(SmtpReply.plain(220, turn.rules().hostName() + " ESMTP Staffetta"));
    turn.read(new ReadingCommand());
  }

  @Override
  public void on(Turn turn, SmtpFrame frame) {
    turn.start(
        new SmtpEffect.Offend(
            turn.state().connection().remote().getAddress(), Offence.TALKS_BEFORE_GREETING));
    greet(turn);
    turn.state().reading().on(turn, frame);
  }
}
