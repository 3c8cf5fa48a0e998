package dev.staffetta.managesieve;

import org.apache.pekko.util.ByteString;

/** Handles the next input that the session expects from the client. */
@FunctionalInterface
interface Reading {
  /** A command. */
  Reading COMMAND = Commands::begin;

  /** Whatever it is, nobody listens any more. */
  Reading OVER = (turn, bytes) -> {};

  /** Takes the bytes of a frame. */
  void on(Turn turn, ByteString bytes);
}
