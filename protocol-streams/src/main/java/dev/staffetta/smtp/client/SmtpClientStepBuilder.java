package dev.staffetta.smtp.client;

import dev.staffetta.wire.StepBuilder;
import java.time.Instant;

/**
 * Collects the new state, output and effects of an SMTP client session while it handles one input.
 */
final class SmtpClientStepBuilder
    extends StepBuilder<
        SmtpClientStepBuilder, SmtpClientState, SmtpClientOutput, SmtpClientEnvironment> {
  private final SmtpClientOptions rules;

  SmtpClientStepBuilder(SmtpClientState state, SmtpClientOptions rules, Instant now) {
    super(state, now);
    this.rules = rules;
  }

  SmtpClientOptions rules() {
    return rules;
  }

  /** Says commands, each with its CRLF. */
  void sendCommands(String text) {
    emit(new SmtpClientOutput.SendCommands(text));
  }

  /** What the next reply answers. */
  void expect(SmtpClientInputHandler next) {
    state(state().with(next));
  }

  /** A message is done with, and another may come. */
  void finished(SmtpClientTransaction transaction) {
    start(new SmtpClientEffect.Finished(transaction.decided(), true));
    expect(new SmtpClientInputHandler.Idle());
  }

  void quit() {
    sendCommands(SmtpCommandWriter.QUIT);
    start(new SmtpClientEffect.Unusable());
    expect(new SmtpClientInputHandler.Quitting());
  }

  /** Nothing more is said or heard. */
  void close() {
    emit(new SmtpClientOutput.Close());
    expect(new SmtpClientInputHandler.Closed());
  }
}
