package dev.staffetta.pop3;

import org.apache.pekko.util.ByteString;

/** Handles the next line that the session expects from the client. */
@FunctionalInterface
interface Pop3InputHandler {
  /** A command. */
  Pop3InputHandler COMMAND = Pop3CommandHandler::begin;

  /** None: the client waits for an answer. */
  Pop3InputHandler NOTHING =
      (turn, line) -> turn.bad("unexpected input while a command is in progress");

  /** Whatever it is, nobody listens any more. */
  Pop3InputHandler OVER = (turn, line) -> {};

  /** Takes the line. */
  void on(Pop3StepBuilder turn, ByteString line);
}
