package dev.staffetta.smtp.session;

import dev.staffetta.ports.InboundChecker.Offence;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.grammar.SmtpReply;

/**
 * Handles input while the greeting is delayed and the client should stay silent (RFC 5321 4.3.1). A
 * client that talks early is greeted at once, so that it is still served, and the violation is
 * recorded.
 */
record GreetingDelayHandler() implements SmtpInputHandler {
  /** Begins a session whose client has to wait, it may be for no time. */
  static void begin(SmtpStepBuilder turn) {
    turn.expect(new GreetingDelayHandler());
    turn.ask(
        new SmtpEffect.DelayGreeting(turn.state().connection().remote().getAddress()),
        (t, waited) -> greetUnlessGreeted(t),
        (t, refusal) -> greetUnlessGreeted(t));
  }

  private static void greetUnlessGreeted(SmtpStepBuilder turn) {
    if (turn.state().reading() instanceof GreetingDelayHandler) {
      greet(turn);
    }
  }

  /** RFC 5321 4.2. */
  static void greet(SmtpStepBuilder turn) {
    turn.emit(
        SmtpReply.plain(
            220,
            turn.rules().hostName() + (turn.rules().isLmtp() ? " LMTP" : " ESMTP") + " Staffetta"));
    turn.expect(new SmtpCommandLineHandler());
  }

  @Override
  public void on(SmtpStepBuilder turn, SmtpFrame frame) {
    turn.start(
        new SmtpEffect.RecordOffence(
            turn.state().connection().remote().getAddress(), Offence.TALKS_BEFORE_GREETING));
    greet(turn);
    turn.state().reading().on(turn, frame);
  }
}
