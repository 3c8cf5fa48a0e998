package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import java.time.Duration;

/** Handles the reply that the session expects next from the server, or its absence. */
sealed interface Reading permits Opening, Reading.Idle, Mailing, Reading.Quitting, Reading.Over {
  /** Takes the reply; here it was not asked for: it says that it closes, or has lost count. */
  default void on(Turn turn, ServerReply reply) {
    end(turn, new End("it said unasked: " + reply.remote(), false, false));
  }

  /** The server speaks while a message is still being sent. */
  default void interrupted(Turn turn, ServerReply reply) {
    on(turn, reply);
  }

  /** The connection is of no use any more: whatever was under way has an outcome. */
  default void end(Turn turn, End end) {
    turn.start(new ClientEffect.Unusable());
    turn.close();
  }

  /** No reply came in time, or one that answers nothing that was asked. */
  default void outOfStep(Turn turn, String why) {
    end(turn, new End(why, false, false));
  }

  /** The message that is being sent cannot be read here. */
  default void unreadable(Turn turn, String why) {}

  /** How long the server may be silent (RFC 5321 4.5.3.2). */
  default Duration timeout(RelayClientSettings settings) {
    return settings.hello();
  }

  /** What the server has not answered, for people. */
  default String awaited() {
    return "anything";
  }

  /**
   * Why a connection is of no use any more.
   *
   * @param isTls whether TLS failed
   * @param isInBody whether a message was being sent, and its end was not
   */
  record End(String why, boolean isTls, boolean isInBody) {}

  /** None: a message to send is awaited. */
  record Idle() implements Reading {
    @Override
    public void outOfStep(Turn turn, String why) {
      turn.quit();
    }

    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.idle();
    }
  }

  /** The answer to QUIT. */
  record Quitting() implements Reading {
    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.quit();
    }
  }

  /** Whatever it is, nobody listens any more. */
  record Over() implements Reading {
    @Override
    public void end(Turn turn, End end) {}
  }
}
