package dev.staffetta.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * SMTP receive and submission: the section {@code smtp}.
 *
 * @param maxMessageSizeInOctets of a message as the client sends it (RFC 1870)
 * @param maxRecipients of one message
 * @param maxCommandLineInOctets without CRLF; AUTH may be longer
 * @param maxFaults bad commands before the session is ended
 * @param maxRefusedRecipients before the session is ended
 * @param maxFailedAuthentications before the session is ended
 * @param maxReceivedFields that a message may bring (RFC 5321 6.3)
 * @param loginTimeout how long a client that submits mail may take to log in
 * @param commandTimeout how long a client may be silent between commands
 * @param dataTimeout how long it may be silent in a message
 * @param deliveryTimeout how long a message that is whole may take into its mailboxes
 * @param postmasterDomain where mail for {@code <postmaster>} goes; empty: the host's own
 * @param submissionFromAnySender whether MAIL may name an address that is not the account's
 * @param submissionFromAnyAuthor whether From may name an address that is not the account's
 */
public record SmtpSettings(
    long maxMessageSizeInOctets,
    int maxRecipients,
    int maxCommandLineInOctets,
    int maxFaults,
    int maxRefusedRecipients,
    int maxFailedAuthentications,
    int maxReceivedFields,
    Duration loginTimeout,
    Duration commandTimeout,
    Duration dataTimeout,
    Duration deliveryTimeout,
    String postmasterDomain,
    boolean submissionFromAnySender,
    boolean submissionFromAnyAuthor) {

  /** RFC 5321 4.5.3.1.7. */
  private static final long MIN_MESSAGE_SIZE = 64 * 1024;

  /** RFC 5321 4.5.3.1.8. */
  private static final int MIN_RECIPIENTS = 100;

  /** RFC 5321 4.5.3.1.4, and what MAIL needs more by RFC 1870, 6152, 6531 and 4954. */
  private static final int MIN_COMMAND_LINE_LENGTH = 1100;

  private static final int MAX_COMMAND_LINE_LENGTH = 12288;

  /** RFC 5321 4.5.3.2.7. */
  private static final Duration MIN_COMMAND_TIMEOUT = Duration.ofMinutes(5);

  public SmtpSettings {
    if (maxMessageSizeInOctets < MIN_MESSAGE_SIZE) {
      throw new IllegalArgumentException(
          "must be at least 64k (RFC 5321 4.5.3.1.7), not " + maxMessageSizeInOctets + " bytes");
    }
    if (maxRecipients < MIN_RECIPIENTS) {
      throw new IllegalArgumentException(
          "must be at least 100 (RFC 5321 4.5.3.1.8), not " + maxRecipients);
    }
    if (maxCommandLineInOctets < MIN_COMMAND_LINE_LENGTH
        || maxCommandLineInOctets > MAX_COMMAND_LINE_LENGTH) {
      throw new IllegalArgumentException(
          "must be from 1100 to 12288 octets, not " + maxCommandLineInOctets);
    }
    atLeastOne(maxFaults);
    atLeastOne(maxRefusedRecipients);
    atLeastOne(maxFailedAuthentications);
    atLeastOne(maxReceivedFields);
    atLeastOneSecond(loginTimeout);
    if (commandTimeout.compareTo(MIN_COMMAND_TIMEOUT) < 0) {
      throw new IllegalArgumentException(
          "must be at least 5m (RFC 5321 4.5.3.2.7), not " + commandTimeout);
    }
    atLeastOneSecond(dataTimeout);
    atLeastOneSecond(deliveryTimeout);
    postmasterDomain = DomainName.normalize(postmasterDomain);
  }

  /** Reads the section. */
  public static SmtpSettings from(Config section) {
    return new SmtpSettings(
        section.getBytes("max-message-size"),
        section.getInt("max-recipients"),
        section.getInt("max-line-size"),
        section.getInt("max-bad-commands"),
        section.getInt("max-refused-recipients"),
        section.getInt("max-failed-logins"),
        section.getInt("max-received-fields"),
        section.getDuration("login-timeout"),
        section.getDuration("command-timeout"),
        section.getDuration("data-timeout"),
        section.getDuration("delivery-timeout"),
        section.getString("postmaster-domain"),
        section.getBoolean("submission-from-any-sender"),
        section.getBoolean("submission-from-any-author"));
  }

  private static void atLeastOne(int value) {
    if (value < 1) {
      throw new IllegalArgumentException("must be at least 1, not " + value);
    }
  }

  private static void atLeastOneSecond(Duration value) {
    if (value.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("must be at least 1s, not " + value);
    }
  }
}
