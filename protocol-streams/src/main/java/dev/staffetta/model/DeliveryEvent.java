package dev.staffetta.model;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What happened to a message for one recipient. Much of it is a sender's text, so each part is cut
 * to a maximum length and has no control characters. A part that is unknown is empty.
 *
 * @param submitter the address of the account that sent it; empty for inbound mail
 * @param sender of the envelope; empty: the null sender
 * @param recipient as the sender named it; empty: the message was refused before RCPT
 * @param account the address of the account that the recipient led to
 * @param id the id in the server's 250 reply
 * @param detail the reply to a refused message, a forwarding target, or why it is in Junk
 */
public record DeliveryEvent(
    Outcome outcome,
    String client,
    String session,
    String submitter,
    String sender,
    String recipient,
    String account,
    String messageId,
    String id,
    String folder,
    String detail) {
  private static final int MAX_LENGTH = 320;

  /** The kinds of events. Their names are stored. */
  public enum Outcome {
    /** Stored in a folder. */
    DELIVERED,
    /** Discarded by a Sieve script. */
    DISCARDED,
    /** Redirected by a Sieve script. */
    REDIRECTED,
    /** Queued for an address that an alias, a forward or a redirect leads to. */
    FORWARDED,
    /** Queued for the remote recipient that the sender named. */
    QUEUED,
    /** Stands for any of the above, for a reader who may not see which. */
    ACCEPTED,
    /** Accepted for other recipients, and failed permanently for this one. */
    FAILED,
    /** Refused with a permanent error. */
    REJECTED,
    /** Refused with a temporary error. */
    DEFERRED;

    public boolean isRefusal() {
      return this == REJECTED || this == DEFERRED || this == FAILED;
    }

    /** As it is shown. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public DeliveryEvent {
    client = clean(client);
    session = clean(session);
    submitter = clean(submitter);
    sender = clean(sender);
    recipient = clean(recipient);
    account = clean(account);
    messageId = clean(messageId);
    id = clean(id);
    folder = clean(folder);
    detail = clean(detail);
  }

  /** A refusal of the whole envelope for one of its recipients. */
  public static DeliveryEvent refusal(
      boolean isTemporary,
      MailClient client,
      Optional<AccountId> submitter,
      Optional<MailAddress> sender,
      String recipient,
      String messageId,
      String reason) {
    return new DeliveryEvent(
        isTemporary ? Outcome.DEFERRED : Outcome.REJECTED,
        client.address(),
        client.session(),
        submitter.map(AccountId::address).orElse(""),
        sender.map(MailAddress::toString).orElse(""),
        recipient,
        "",
        messageId,
        "",
        "",
        reason);
  }

  /** A Message-ID as text, from a header value that has a character per octet. */
  public static String messageIdOf(String octets) {
    return new String(octets.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
  }

  /** The part of an address after its last {@code @}; empty if there is none. */
  public static String domainOf(String address) {
    int at = address.lastIndexOf('@');
    return at < 0 ? "" : address.substring(at + 1).toLowerCase(Locale.ROOT);
  }

  /**
   * The event as the administrator of some domains may see it. What another domain did with a
   * message is hidden. The sender's address grants nothing, since anybody can forge it.
   *
   * @return empty: it is not their mail
   */
  public Optional<DeliveryEvent> visibleTo(Predicate<String> isOwnDomain) {
    boolean ownsSubmitter = isOwnDomain.test(domainOf(submitter));
    boolean ownsRecipient = isOwnDomain.test(domainOf(recipient));
    boolean ownsOutcome = account.isEmpty() ? ownsRecipient : isOwnDomain.test(domainOf(account));
    if (!ownsSubmitter && !ownsRecipient && !ownsOutcome) {
      return Optional.empty();
    }
    boolean isWhole =
        ownsOutcome || (ownsSubmitter && (outcome.isRefusal() || outcome == Outcome.QUEUED));
    boolean showsClient = ownsSubmitter || submitter.isEmpty();
    return Optional.of(
        new DeliveryEvent(
            isWhole ? outcome : Outcome.ACCEPTED,
            showsClient ? client : "",
            session,
            showsClient ? submitter : "",
            sender,
            recipient,
            isWhole ? account : "",
            messageId,
            id,
            isWhole ? folder : "",
            isWhole ? detail : ""));
  }

  /** Cuts out the middle, so that an address keeps its domain. */
  private static String clean(String text) {
    String cut =
        text.length() <= MAX_LENGTH
            ? text
            : text.substring(0, MAX_LENGTH / 4 - 3)
                + "..."
                + text.substring(text.length() - 3 * MAX_LENGTH / 4);
    for (int i = 0; i < cut.length(); i++) {
      if (Character.isISOControl(cut.charAt(i)) || Character.isSurrogate(cut.charAt(i))) {
        return cut.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
      }
    }
    return cut;
  }
}
