package dev.staffetta.managesieve;

import org.apache.pekko.util.ByteString;

/** Handles the next input that the session expects from the client. */
@FunctionalInterface
interface ManageSieveInputHandler {
  /** A command. */
  ManageSieveInputHandler COMMAND = ManageSieveCommandHandler::begin;

  /** Whatever it is, nobody listens any more. */
  ManageSieveInputHandler OVER = (turn, bytes) -> {};

  /** Takes the bytes of a frame. */
  void on(ManageSieveStepBuilder turn, ByteString bytes);
}
