package dev.staffetta.managesieve;

import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.ConnectionLogin;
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
record ManageSieveState(
    ConnectionInfo connection,
    boolean tls,
    int errors,
    int failedLogins,
    Instant since,
    ManageSieveInputHandler reading,
    Optional<ConnectionLogin> login) {
  static ManageSieveState of(ConnectionInfo connection, Instant now) {
    return new ManageSieveState(
        connection, connection.tls(), 0, 0, now, ManageSieveInputHandler.COMMAND, Optional.empty());
  }

  /** Whether a password may come: never in plain text over a network, but to this very machine. */
  boolean maySendPassword() {
    return tls || connection.isLoopback();
  }

  /** Whether STARTTLS can be used. */
  boolean canStartTls() {
    return !tls && connection.startTls() && login.isEmpty();
  }

  ManageSieveState with(ManageSieveInputHandler next) {
    return new ManageSieveState(connection, tls, errors, failedLogins, since, next, login);
  }

  ManageSieveState withTls() {
    return new ManageSieveState(connection, true, errors, failedLogins, since, reading, login);
  }

  ManageSieveState withError() {
    return new ManageSieveState(connection, tls, errors + 1, failedLogins, since, reading, login);
  }

  ManageSieveState withFailedLogin() {
    return new ManageSieveState(connection, tls, errors, failedLogins + 1, since, reading, login);
  }

  ManageSieveState loggedIn(ConnectionLogin by) {
    return new ManageSieveState(
        connection, tls, errors, failedLogins, since, reading, Optional.of(by));
  }

  ManageSieveState loggedOut(Instant now) {
    return new ManageSieveState(
        connection, tls, errors, failedLogins, now, reading, Optional.empty());
  }
}
