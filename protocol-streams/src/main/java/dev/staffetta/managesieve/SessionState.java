package dev.staffetta.managesieve;

import dev.staffetta.wire.Connection;
import dev.staffetta.wire.Login;
import java.time.Instant;
import java.util.Optional;

/**
 * The complete state of a ManageSieve session.
 *
 * @param tls whether TLS is on
 * @param errors commands that were none, so far
 * @param failedLogins so far
 * @param since the connection, or the last UNAUTHENTICATE
 * @param login empty: the client has not logged in
 */
record SessionState(
    Connection connection,
    boolean tls,
    int errors,
    int failedLogins,
    Instant since,
    Reading reading,
    Optional<Login> login) {
  static SessionState of(Connection connection, Instant now) {
    return new SessionState(
        connection, connection.tls(), 0, 0, now, Reading.COMMAND, Optional.empty());
  }

  /** Whether a password may come: never in plain text over a network, but to this very machine. */
  boolean maySendPassword() {
    return tls || connection.isLoopback();
  }

  /** Whether STARTTLS can be used. */
  boolean canStartTls() {
    return !tls && connection.startTls() && login.isEmpty();
  }

  SessionState with(Reading next) {
    return new SessionState(connection, tls, errors, failedLogins, since, next, login);
  }

  SessionState withTls() {
    return new SessionState(connection, true, errors, failedLogins, since, reading, login);
  }

  SessionState withError() {
    return new SessionState(connection, tls, errors + 1, failedLogins, since, reading, login);
  }

  SessionState withFailedLogin() {
    return new SessionState(connection, tls, errors, failedLogins + 1, since, reading, login);
  }

  SessionState loggedIn(Login by) {
    return new SessionState(connection, tls, errors, failedLogins, since, reading, Optional.of(by));
  }

  SessionState loggedOut(Instant now) {
    return new SessionState(connection, tls, errors, failedLogins, now, reading, Optional.empty());
  }
}
