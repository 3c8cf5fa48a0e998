package dev.staffetta.pop3;

import dev.staffetta.wire.ConnectionInfo;
import java.time.Instant;
import java.util.Optional;

/**
 * The complete state of a POP3 session (RFC 1939 3).
 *
 * @param reading what the client's next line is
 * @param user what the last USER said, until a PASS was tried
 * @param maildrop locked, in the TRANSACTION state; empty: AUTHORIZATION
 */
record Pop3State(
    Client client, Pop3InputHandler reading, Optional<String> user, Optional<Maildrop> maildrop) {
  /** With nothing known but the client. */
  static Pop3State of(Client client) {
    return new Pop3State(client, Pop3InputHandler.COMMAND, Optional.empty(), Optional.empty());
  }

  Pop3State with(Client other) {
    return new Pop3State(other, reading, user, maildrop);
  }

  Pop3State with(Pop3InputHandler next) {
    return new Pop3State(client, next, user, maildrop);
  }

  Pop3State withUser(String name) {
    return new Pop3State(client, reading, Optional.of(name), maildrop);
  }

  Pop3State with(Maildrop other) {
    return new Pop3State(client, Pop3InputHandler.COMMAND, Optional.empty(), Optional.of(other));
  }

  /**
   * What a session knows of its client.
   *
   * @param tls whether TLS is on
   * @param errors commands that were none, so far
   * @param failedLogins so far
   * @param loginDeadline when it must have logged in
   */
  record Client(
      ConnectionInfo connection, boolean tls, int errors, int failedLogins, Instant loginDeadline) {
    /**
     * Whether a password may come: never in plain text over a network (RFC 2595 2.3), but to this
     * very machine.
     */
    boolean maySendPassword() {
      return tls || connection.isLoopback();
    }

    /** Whether STLS can be used. */
    boolean canStartTls() {
      return !tls && connection.startTls();
    }

    Client withTls() {
      return new Client(connection, true, errors, failedLogins, loginDeadline);
    }

    Client withError() {
      return new Client(connection, tls, errors + 1, failedLogins, loginDeadline);
    }

    Client withFailedLogin() {
      return new Client(connection, tls, errors, failedLogins + 1, loginDeadline);
    }
  }
}
