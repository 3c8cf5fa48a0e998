package dev.staffetta.pop3;

import org.apache.pekko.util.ByteString;

/** Handles the next line that the session expects from the client. */
@FunctionalInterface
interface Pop3InputHandler {
  /** Expects a command. */
  Pop3InputHandler COMMAND = Pop3CommandHandler::begin;

  /** Expects no input, because the client is waiting for a reply. */
  Pop3InputHandler NOTHING =
      (step, line) -> step.bad("unexpected input while a command is in progress");

  /** Ignores all input, because the session is closed. */
  Pop3InputHandler OVER = (step, line) -> {};

  void on(Pop3StepBuilder step, ByteString line);
}
