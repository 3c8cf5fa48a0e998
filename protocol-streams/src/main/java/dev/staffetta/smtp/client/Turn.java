package dev.staffetta.smtp.client;

import dev.staffetta.wire.SessionTurn;
import java.time.Instant;

/**
 * Collects the new state, output and effects of an SMTP client session while it handles one input.
 */
final class Turn extends SessionTurn<Turn, ClientState, ClientOutput, ClientSurroundings> {
  private final ClientRules rules;

  Turn(ClientState state, ClientRules rules, Instant now) {
    super(state, now);
    this.rules = rules;
  }

  ClientRules rules() {
    return rules;
  }

  /** Says commands, each with its CRLF. */
  void say(String text) {
    say(new ClientOutput.Say(text));
  }

  /** What the next reply answers. */
  void read(Reading next) {
    state(state().with(next));
  }

  /** A message is done with, and another may come. */
  void finished(Transaction transaction) {
    start(new ClientEffect.Finished(transaction.decided(), true));
    read(new Reading.Idle());
  }

  void quit() {
    say(CommandGrammar.QUIT);
    start(new ClientEffect.Unusable());
    read(new Reading.Quitting());
  }

  /** Nothing more is said or heard. */
  void close() {
    say(new ClientOutput.Close());
    read(new Reading.Over());
  }
}
