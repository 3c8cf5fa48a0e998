package dev.staffetta.smtp.session;

import dev.staffetta.ports.AccountId;
import dev.staffetta.smtp.grammar.SmtpCommand.Hello;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.Login;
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
    Connection connection,
    Instant since,
    boolean tls,
    Optional<Hello> hello,
    Optional<Login> login,
    Optional<Transaction> transaction,
    Reading reading,
    int faults,
    int refusedRecipients,
    int failedAuthentications,
    long messages) {

  /** A new connection's. */
  static SmtpState of(Connection connection, Instant now) {
    return new SmtpState(
        connection,
        now,
        connection.tls(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new ReadingCommand(),
        0,
        0,
        0,
        0);
  }

  /** Whose owner the client is; empty: nobody known. */
  Optional<AccountId> account() {
    return login.map(Login::account);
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

  SmtpState with(Login newLogin) {
    return with(next -> next.login = Optional.of(newLogin));
  }

  SmtpState with(Transaction newTransaction) {
    return with(next -> next.transaction = Optional.of(newTransaction));
  }

  SmtpState withoutTransaction() {
    return with(next -> next.transaction = Optional.empty());
  }

  SmtpState with(Reading newReading) {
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

  SmtpState withFault() {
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

  private SmtpState with(Consumer<Next> change) {
    Next next = new Next(this);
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
  private static final class Next {
    private boolean tls;
    private Optional<Hello> hello;
    private Optional<Login> login;
    private Optional<Transaction> transaction;
    private Reading reading;
    private int faults;
    private int refusedRecipients;
    private int failedAuthentications;
    private long messages;

    private Next(SmtpState before) {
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
