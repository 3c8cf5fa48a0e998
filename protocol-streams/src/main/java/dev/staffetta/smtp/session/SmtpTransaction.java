package dev.staffetta.smtp.session;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.EnvelopeOptions;
import dev.staffetta.model.EnvelopeOptions.ForRecipient;
import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.grammar.MailParameters;
import dev.staffetta.smtp.grammar.SmtpCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A mail transaction (RFC 5321 3.3).
 *
 * @param sender empty: the null sender
 * @param parameters of MAIL
 * @param asked what was asked for each recipient that was taken; each once, in their order
 * @param intake the message so far, once its first BDAT came
 * @param lmtpReplies for each RCPT that LMTP accepted, even a repeated one, the recipient whose
 *     result answers it (RFC 2033 4.2); empty in SMTP
 */
record SmtpTransaction(
    Optional<MailAddress> sender,
    MailParameters parameters,
    Map<MailAddress, ForRecipient> asked,
    Optional<ReceiveProgress> intake,
    List<MailAddress> lmtpReplies) {
  /**
   * How many characters may be kept of all recipients: enough for a thousand with long addresses,
   * and far more than for the hundred of RFC 5321 4.5.3.1.8, however long.
   */
  private static final int MAX_TEXT = 256 * 1024;

  static SmtpTransaction from(SmtpCommand.Mail mail) {
    return new SmtpTransaction(
        mail.sender(), mail.parameters(), Map.of(), Optional.empty(), List.of());
  }

  SmtpTransaction with(MailAddress recipient, ForRecipient what) {
    Map<MailAddress, ForRecipient> more = new LinkedHashMap<>(asked);
    more.put(recipient, what);
    return new SmtpTransaction(sender, parameters, more, intake, lmtpReplies);
  }

  SmtpTransaction with(ReceiveProgress now) {
    return new SmtpTransaction(sender, parameters, asked, Optional.of(now), lmtpReplies);
  }

  /** With one more reply due, for a recipient that it has. */
  SmtpTransaction withLmtpReply(MailAddress recipient) {
    List<MailAddress> more = new ArrayList<>(lmtpReplies);
    more.add(
        asked.keySet().stream()
            .filter(known -> isSameAccount(known, recipient))
            .findFirst()
            .orElseThrow());
    return new SmtpTransaction(sender, parameters, asked, intake, List.copyOf(more));
  }

  /** How many replies answer the end of the message. */
  int finalReplies() {
    return Math.max(1, lmtpReplies.size());
  }

  /** Whether SMTPUTF8 was given. */
  boolean utf8() {
    return parameters.utf8();
  }

  List<MailAddress> recipients() {
    return List.copyOf(asked.keySet());
  }

  /** Whether there is room for another recipient of so many at most. */
  boolean hasRoom(int maxRecipients) {
    return Math.max(asked.size(), lmtpReplies.size()) < maxRecipients
        && asked.entrySet().stream().mapToInt(SmtpTransaction::text).sum() < MAX_TEXT;
  }

  private static int text(Map.Entry<MailAddress, ForRecipient> recipient) {
    return recipient.getKey().localPart().length()
        + recipient.getKey().domain().length()
        + recipient.getValue().originalRecipient().map(String::length).orElse(0);
  }

  /** As written: other domains may tell upper and lower case apart (RFC 5321 2.4). */
  boolean has(MailAddress recipient) {
    return asked.containsKey(recipient);
  }

  /** In any case: accounts here do not tell it apart. */
  boolean hasAccount(MailAddress recipient) {
    return asked.keySet().stream().anyMatch(known -> isSameAccount(known, recipient));
  }

  private static boolean isSameAccount(MailAddress one, MailAddress other) {
    return one.localPart().equalsIgnoreCase(other.localPart())
        && one.domain().equals(other.domain());
  }

  /**
   * Whence and whither.
   *
   * @param submitter empty: it comes from another server
   */
  Envelope envelope(Optional<AccountId> submitter) {
    return new Envelope(
        sender,
        recipients(),
        new EnvelopeOptions(
            parameters.eightBit(),
            parameters.utf8(),
            parameters.requiresTls(),
            parameters.returned(),
            parameters.envelopeId(),
            submitter,
            asked));
  }
}
