package dev.staffetta.report;

import dev.staffetta.report.DeliveryStatusNotification.Action;
import dev.staffetta.report.DeliveryStatusNotification.RecipientReport;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The human-readable part of a DSN: what happened, and what the sender can do about it. */
final class DsnExplanation {
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("d MMMM yyyy HH:mm 'UTC'", Locale.US).withZone(ZoneOffset.UTC);

  private final DeliveryStatusNotification report;
  private final Action action;

  DsnExplanation(DeliveryStatusNotification report) {
    this.report = report;
    this.action = report.recipients().get(0).action();
  }

  String subject() {
    return switch (action) {
      case FAILED -> "Your message could not be delivered";
      case DELAYED -> "Your message is delayed";
      case DELIVERED, RELAYED, EXPANDED -> "Your message was delivered";
    };
  }

  /** The text, with CRLF line ends. */
  String text() {
    StringBuilder text = new StringBuilder();
    text.append(
        FieldTextFormatter.paragraph(
            "",
            "This is the mail server "
                + FieldTextFormatter.clean(report.reportingMta(), true)
                + ". "
                + opening()));
    for (RecipientReport recipient : report.recipients()) {
      text.append("\r\n").append(describeRecipient(recipient));
    }
    text.append("\r\n").append(FieldTextFormatter.paragraph("", ending()));
    return text.toString();
  }

  private String opening() {
    return switch (action) {
      case FAILED ->
          "Your message could not be delivered to the recipients below, and no"
              + " further attempt will be made. Other recipients, if there were any, are"
              + " not affected.";
      case DELAYED ->
          "Your message has not reached the recipients below yet. You do not need to"
              + " resend it: delivery will be retried.";
      case DELIVERED, RELAYED, EXPANDED ->
          "You requested a delivery notification. The status of your message is" + " shown below.";
    };
  }

  private String ending() {
    return switch (action) {
      case FAILED ->
          "If you need help, forward this report to the postmaster of your own mail"
              + " system. "
              + attachmentNote();
      case DELAYED -> "You will be notified if delivery fails permanently. " + attachmentNote();
      case DELIVERED, RELAYED, EXPANDED -> attachmentNote();
    };
  }

  private String attachmentNote() {
    if (report.returned().isNothing()) {
      return "Your original message is not attached.";
    }
    return report.returned().isWhole()
        ? "Your message is attached."
        : "The header of your message is attached.";
  }

  private String describeRecipient(RecipientReport recipient) {
    StringBuilder text = new StringBuilder();
    text.append(
        FieldTextFormatter.paragraph(
            "  ", "<" + printable(recipient.recipient().toString()) + ">"));
    text.append(FieldTextFormatter.paragraph("    ", describeOutcome(recipient)));
    if (recipient.diagnostic().isPresent()) {
      String attribution =
          recipient
              .remoteMta()
              .filter(host -> recipient.isRemoteReply())
              .map(host -> "The server " + printable(host) + " said: ")
              .orElse("Reason: ");
      text.append(
          FieldTextFormatter.paragraph(
              "    ", attribution + printable(recipient.diagnostic().get())));
    }
    if (recipient.willRetryUntil().isPresent()) {
      text.append(
          FieldTextFormatter.paragraph(
              "    ",
              "Delivery will be retried until " + time(recipient.willRetryUntil().get()) + "."));
    }
    return text.toString();
  }

  private static String printable(String text) {
    return FieldTextFormatter.clean(text, true);
  }

  private static String time(Instant instant) {
    return TIME_FORMAT.format(instant);
  }

  private static String describeOutcome(RecipientReport recipient) {
    return switch (recipient.action()) {
      case DELIVERED -> "It was delivered to the recipient's mailbox.";
      case RELAYED ->
          "It was relayed to the recipient's server. That server does not send"
              + " delivery notifications, so you will not be told whether it reached the"
              + " mailbox.";
      case EXPANDED -> "It was forwarded to the addresses that this address expands to.";
      case FAILED, DELAYED ->
          recipient.remoteMta().isEmpty() && recipient.status().endsWith(".3.0")
              ? "This server had an internal error. Please send the message again."
              : reason(recipient.status());
    };
  }

  /** Explains a status code by its subject and detail (RFC 3463 3). */
  private static String reason(String status) {
    String detail = status.length() > 2 ? status.substring(2) : "";
    return switch (detail) {
      case "1.1", "1.3", "1.6" ->
          "There is no such mailbox. Check the address for typos, or contact the"
              + " recipient another way to confirm it.";
      case "1.2", "4.4" ->
          "The domain of the address was not found, or does not accept mail. Check"
              + " the part after the @ for typos.";
      case "1.10" -> "The domain of the address declares that it does not accept mail.";
      case "1.7", "1.8" -> "The remote server does not accept your sender address.";
      case "2.1" -> "The mailbox is disabled. The recipient may have another address.";
      case "2.2" -> "The recipient's mailbox is full. Try again later.";
      case "2.3", "3.4" ->
          "The message is too large for the remote server. Send it in smaller parts,"
              + " or replace attachments with links.";
      case "3.1", "3.2" -> "The remote server is not accepting mail at the moment.";
      case "4.1", "4.2", "4.3" ->
          "The remote server could not be reached, or the connection to it was lost.";
      case "4.6" -> "A mail loop was detected: the address forwards back to itself.";
      case "4.7" -> "The message could not be delivered before it expired from the queue.";
      case "5.3" -> "The message has more recipients than the remote server accepts.";
      case "6.1", "6.3", "6.5", "6.7", "6.9" ->
          "The remote server does not support the format of the message, such as"
              + " non-ASCII characters in addresses.";
      case "7.1", "7.2", "7.25", "7.26" ->
          "The remote server rejected the message for policy reasons. Its"
              + " postmaster, or the recipient, can say why.";
      case "7.10", "7.30", "7.4", "7.5" ->
          "The message was not sent because the transport security that you or the"
              + " recipient's domain require was not available.";
      default -> {
        char subject = detail.isEmpty() ? '0' : detail.charAt(0);
        yield switch (subject) {
          case '1' -> "There is a problem with the address.";
          case '2' -> "The recipient's mailbox could not accept the message.";
          case '3' -> "The remote server has a problem.";
          case '4' -> "There is a network or routing problem on the way to the remote server.";
          case '5' -> "A protocol error occurred between the two servers.";
          case '6' -> "The remote server does not support the content of the message.";
          case '7' -> "The remote server rejected the message for policy reasons.";
          default -> "The remote server did not accept the message.";
        };
      }
    };
  }
}
