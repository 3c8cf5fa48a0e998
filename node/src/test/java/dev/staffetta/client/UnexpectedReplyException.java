package dev.staffetta.client;

import java.io.IOException;

/** The server sent a reply that the caller did not expect. */
public final class UnexpectedReplyException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String reply;

  /** A reply, and the command that it answers. */
  public UnexpectedReplyException(String command, String reply) {
    super(command + " was answered by: " + reply);
    this.reply = reply;
  }

  public String reply() {
    return reply;
  }
}
