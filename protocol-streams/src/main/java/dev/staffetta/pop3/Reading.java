package dev.staffetta.pop3;

import org.apache.pekko.util.ByteString;

/** Handles the next line that the session expects from the client. */
@FunctionalInterface
interface Reading {
  /** A command. */
  Reading COMMAND = Commands::begin;

  /** None: the client waits for an answer. */
  Reading NOTHING = (turn, line) -> turn.bad("not now");

  /** Whatever it is, nobody listens any more. */
  Reading OVER = (turn, line) -> {};

  /** Takes the line. */
  void on(Turn turn, ByteString line);
}
