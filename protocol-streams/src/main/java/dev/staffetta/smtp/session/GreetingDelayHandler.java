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
  /** Starts a session by waiting for the greeting delay, which may be zero. */
  static void begin(SmtpStepBuilder step) {
    step.expect(new GreetingDelayHandler());
    step.ask(
        new SmtpEffect.DelayGreeting(step.state().connection().remote().getAddress()),
        (t, waited) -> greetUnlessGreeted(t),
        (t, refusal) -> greetUnlessGreeted(t));
  }

  private static void greetUnlessGreeted(SmtpStepBuilder step) {
    if (step.state().reading() instanceof GreetingDelayHandler) {
      greet(step);
    }
  }

  /** Sends the 220 greeting (RFC 5321 4.2). */
  static void greet(SmtpStepBuilder step) {
    step.emit(
        SmtpReply.plain(
            220,
            step.rules().hostName() + (step.rules().isLmtp() ? " LMTP" : " ESMTP") + " Staffetta"));
    step.expect(new SmtpCommandLineHandler());
  }

  @Override
  public void on(SmtpStepBuilder step, SmtpFrame frame) {
    step.start(
        new SmtpEffect.RecordOffence(
            step.state().connection().remote().getAddress(), Offence.TALKS_BEFORE_GREETING));
    greet(step);
    step.state().reading().on(step, frame);
  }
}
