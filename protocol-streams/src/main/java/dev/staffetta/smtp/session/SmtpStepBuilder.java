package dev.staffetta.smtp.session;

import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailClient;
import dev.staffetta.smtp.framing.SmtpFramingMode;
import dev.staffetta.smtp.grammar.SmtpOutput;
import dev.staffetta.smtp.grammar.SmtpReply;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.StepBuilder;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Collects the new state, replies and effects of an SMTP session while it handles one input. */
final class SmtpStepBuilder
    extends StepBuilder<SmtpStepBuilder, SmtpState, SmtpOutput, SmtpEnvironment> {
  private final SmtpListenerOptions rules;

  SmtpStepBuilder(SmtpState state, SmtpListenerOptions rules, Instant now) {
    super(state, now);
    this.rules = rules;
  }

  SmtpListenerOptions rules() {
    return rules;
  }

  /** What the next frame is. */
  void expect(SmtpInputHandler next) {
    state(state().with(next));
  }

  /** Ends the transaction, if there is one, and frees what BDAT has put into the spool. */
  void endTransaction() {
    if (state().transaction().flatMap(SmtpTransaction::intake).isPresent()) {
      start(new SmtpEffect.DiscardSpool());
    }
    state(state().withoutTransaction());
  }

  /** Ends the transaction, whose message is in the spool. */
  void abortTransaction() {
    start(new SmtpEffect.DiscardSpool());
    state(state().withoutTransaction());
  }

  /** The reply to a command that should not have come; the last one of too many. */
  void protocolError(SmtpReply reply) {
    state(state().withError());
    sayOrClose(reply, state().faults() >= rules.settings().maxFaults(), "too many bad commands");
  }

  /** The reply to a recipient that is not taken. */
  void refuseRecipient(SmtpReply reply) {
    if (rules.isLmtp()) {
      // The MTA in front passes on the unknown recipients of all its clients.
      emit(reply);
      return;
    }
    state(state().withRefusedRecipient());
    sayOrClose(
        reply,
        state().refusedRecipients() >= rules.settings().maxRefusedRecipients(),
        "too many refused recipients");
  }

  /** Records that MAIL is refused, and returns the reply. */
  SmtpReply senderRefusal(Optional<MailAddress> sender, SmtpReply reply) {
    return recorded(sender, List.of(), false, reply);
  }

  /** Records that RCPT is refused, and returns the reply. */
  SmtpReply recipientRefusal(
      SmtpTransaction transaction, Optional<MailAddress> recipient, SmtpReply reply) {
    return recorded(transaction.sender(), recipient.stream().toList(), false, reply);
  }

  /**
   * Records that a message is refused for all its recipients, and returns the reply.
   *
   * @param hasBegun whether the spool was opened for it
   */
  SmtpReply messageRefusal(SmtpTransaction transaction, boolean hasBegun, SmtpReply reply) {
    return recorded(transaction.sender(), transaction.recipients(), hasBegun, reply);
  }

  /** Records a refusal for these recipients, and returns the reply. */
  SmtpReply recorded(
      Optional<MailAddress> sender,
      List<MailAddress> recipients,
      boolean isOfMessage,
      SmtpReply reply) {
    ConnectionInfo connection = state().connection();
    String address =
        Optional.ofNullable(connection.remote().getAddress())
            .map(InetAddress::getHostAddress)
            .orElse("");
    String session = isOfMessage ? connection.id() + "-" + state().messages() : connection.id();
    start(
        new RefusalRecord(
            new MailClient(address, session),
            state().account(),
            sender,
            recipients,
            isOfMessage,
            reply));
    return reply;
  }

  /** The reply to a wrong password. */
  void refuseAuthentication(SmtpReply reply) {
    state(state().withFailedAuthentication());
    sayOrClose(
        reply,
        state().failedAuthentications() >= rules.settings().maxFailedAuthentications(),
        "too many failed authentications");
  }

  private void sayOrClose(SmtpReply reply, boolean isTooMuch, String why) {
    if (isTooMuch) {
      close(421, "4.7.0", why);
    } else {
      emit(reply);
    }
  }

  /** What follows is a message. */
  void receive(SmtpFramingMode mode) {
    emit(new SmtpOutput.Receive(mode));
  }

  /** A frame that the framer does not give in its mode. */
  void unexpectedFrame() {
    close(421, "4.3.0", "internal error, closing");
  }

  /** Says the last thing, which begins with this host's name, and ends the session. */
  void close(int code, String status, String farewell) {
    emit(SmtpReply.of(code, status, rules.hostName() + " " + farewell));
    emit(new SmtpOutput.Close());
    expect(new SmtpInputHandler.Closed());
  }
}
