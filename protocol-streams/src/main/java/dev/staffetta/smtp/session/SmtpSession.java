package dev.staffetta.smtp.session;

import dev.staffetta.smtp.SmtpRole;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.grammar.SmtpOutput;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnMachine;
import java.time.Duration;
import java.time.Instant;

/**
 * The session state machine for SMTP reception and submission, and the entry point for its inputs.
 *
 * <p>A frame goes to the current {@link Reading}, a command from there to {@link Commands}, and an
 * effect's result to the command that requested it.
 */
final class SmtpSession implements TurnMachine<Turn, SmtpState, SmtpOutput, SmtpSurroundings> {
  private final SmtpRules rules;

  SmtpSession(SmtpRules rules) {
    this.rules = rules;
  }

  @Override
  public Turn greeting(Connection connection, Instant now) {
    Turn turn = turn(SmtpState.of(connection, now), now);
    if (rules.isJudging()) {
      Ungreeted.begin(turn);
    } else {
      Ungreeted.greet(turn);
    }
    return turn;
  }

  @Override
  public Turn turn(SmtpState state, Instant now) {
    return new Turn(state, rules, now);
  }

  @Override
  public boolean isOver(SmtpState state) {
    return state.reading() instanceof Reading.Over;
  }

  /** The client sent something. */
  SessionInput<Turn> received(SmtpFrame frame) {
    return turn -> {
      if (lacksLogin(turn.state())
          && turn.now().isAfter(turn.state().since().plus(rules.settings().loginTimeout()))) {
        turn.close(421, "4.4.2", "no login in time, closing");
      } else {
        turn.state().reading().on(turn, frame);
      }
    };
  }

  /** RFC 5321 4.5.3.2. */
  static SessionInput<Turn> timedOut() {
    return turn -> turn.close(421, "4.4.2", "timeout, closing");
  }

  /** RFC 5321 3.8. */
  static SessionInput<Turn> shutdown() {
    return turn -> turn.close(421, "4.3.2", "shutting down");
  }

  /** How long the client may be silent. */
  Duration timeout(SmtpState state) {
    Duration timeout = state.reading().timeout(rules.settings());
    Duration login = rules.settings().loginTimeout();
    return lacksLogin(state) && login.compareTo(timeout) < 0 ? login : timeout;
  }

  private boolean lacksLogin(SmtpState state) {
    return rules.role() == SmtpRole.SUBMISSION && state.login().isEmpty();
  }
}
