package dev.staffetta.smtp.client;

import java.util.Optional;

/**
 * Signals that a connection to a hop could not be made ready for a message, so nothing was sent.
 * Has no stack trace.
 */
public final class HopFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The stage of connection setup that failed. */
  public enum Stage {
    CONNECT,
    GREETING,
    HELLO,
    /** STARTTLS was not offered or refused, or the handshake or the certificate failed. */
    TLS,
    LOGIN
  }

  private final Stage stage;
  private final transient RemoteReply reply;
  private final transient Optional<TlsProblem> problem;

  /** Creates a failure at a stage, with the server's reply or a description of the error. */
  public HopFailedException(Stage stage, RemoteReply reply) {
    this(stage, reply, Optional.empty());
  }

  private HopFailedException(Stage stage, RemoteReply reply, Optional<TlsProblem> problem) {
    super(stage + ": " + reply, null, false, false);
    this.stage = stage;
    this.reply = reply;
    this.problem = problem;
  }

  /** Returns a copy that records the TLS problem. */
  HopFailedException with(TlsProblem tlsProblem) {
    return new HopFailedException(stage, reply, Optional.of(tlsProblem));
  }

  /** The TLS problem; empty if the failure had another cause. */
  public Optional<TlsProblem> problem() {
    return problem;
  }

  public Stage stage() {
    return stage;
  }

  public RemoteReply reply() {
    return reply;
  }
}
