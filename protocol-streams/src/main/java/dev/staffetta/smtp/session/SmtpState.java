package dev.staffetta.smtp.session;

import dev.staffetta.model.AccountId;
import dev.staffetta.smtp.grammar.SmtpCommand.Hello;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.ConnectionLogin;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The complete state of an SMTP session.
 *
 * @param since when it began
 * @param tls whether TLS is on
 * @param hello how the client named itself; empty: not yet, or not since TLS started
 * @param login by which the client acts for an account; empty: nobody known
 * @param transaction begun by MAIL and not ended (RFC 5321 3.3)
 * @param reading what the next frame is
 * @param faults bad commands since the last message that was delivered
 * @param refusedRecipients since the last message that was delivered
 * @param failedAuthentications wrong passwords
 * @param messages begun in this session
 */
record SmtpState(
    ConnectionInfo connection,
    Instant since,
    boolean tls,
    Optional<Hello> hello,
    Optional<ConnectionLogin> login,
    Optional<SmtpTransaction> transaction,
    SmtpInputHandler reading,
    int faults,
    int refusedRecipients,
    int failedAuthentications,
    long messages) {

  /** A new connection's. */
  static SmtpState of(ConnectionInfo connection, Instant now) {
    return new SmtpState(
        connection,
        now,
        connection.tls(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new SmtpCommandLineHandler(),
        0,
        0,
        0,
        0);
  }

  /** Whose owner the client is; empty: nobody known. */
  Optional<AccountId> account() {
    return login.map(ConnectionLogin::account);
  }

  /** Whether a password sent now is seen by nobody on the way. */
  boolean isConfidential() {
    return tls || connection.isLoopback();
  }

  /** Whether STARTTLS would do something. */
  boolean canStartTls() {
    return connection.startTls() && !tls;
  }

  SmtpState with(Hello by) {
    return with(next -> next.hello = Optional.of(by));
  }

  SmtpState with(ConnectionLogin newLogin) {
    return with(next -> next.login = Optional.of(newLogin));
  }

  SmtpState with(SmtpTransaction newTransaction) {
    return with(next -> next.transaction = Optional.of(newTransaction));
  }

  SmtpState withoutTransaction() {
    return with(next -> next.transaction = Optional.empty());
  }

  SmtpState with(SmtpInputHandler newReading) {
    return with(next -> next.reading = newReading);
  }

  /** Under TLS, and knowing nothing of what was said before (RFC 3207 4.2). */
  SmtpState secured() {
    return with(
        next -> {
          next.tls = true;
          next.hello = Optional.empty();
          next.login = Optional.empty();
        });
  }

  SmtpState withError() {
    return with(next -> next.faults++);
  }

  SmtpState withRefusedRecipient() {
    return with(next -> next.refusedRecipients++);
  }

  SmtpState withFailedAuthentication() {
    return with(next -> next.failedAuthentications++);
  }

  SmtpState messageBegun() {
    return with(next -> next.messages++);
  }

  /** A client that delivers mail has its mistakes forgotten. */
  SmtpState messageDelivered() {
    return with(
        next -> {
          next.faults = 0;
          next.refusedRecipients = 0;
        });
  }

  private SmtpState with(Consumer<Builder> change) {
    Builder next = new Builder(this);
    change.accept(next);
    return new SmtpState(
        connection,
        since,
        next.tls,
        next.hello,
        next.login,
        next.transaction,
        next.reading,
        next.faults,
        next.refusedRecipients,
        next.failedAuthentications,
        next.messages);
  }

  /**
   * A state in the making: changed by one call of {@link #with(Consumer)} only, and gone with it.
   */
  private static final class Builder {
    private boolean tls;
    private Optional<Hello> hello;
    private Optional<ConnectionLogin> login;
    private Optional<SmtpTransaction> transaction;
    private SmtpInputHandler reading;
    private int faults;
    private int refusedRecipients;
    private int failedAuthentications;
    private long messages;

    private Builder(SmtpState before) {
      tls = before.tls;
      hello = before.hello;
      login = before.login;
      transaction = before.transaction;
      reading = before.reading;
      faults = before.faults;
      refusedRecipients = before.refusedRecipients;
      failedAuthentications = before.failedAuthentications;
      messages = before.messages;
    }
  }
}
