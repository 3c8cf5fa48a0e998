package dev.staffetta.abuse.hold;

import dev.staffetta.mime.EncodedWords;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.WebhookEvent;
import dev.staffetta.ports.SenderHolds.Status;
import dev.staffetta.smtp.message.ServerHeaderFormatter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * A notification that is stored with a change of a hold, and deleted once it is sent.
 *
 * @param id by which mailboxes and webhook receivers recognize a repeat
 */
record HoldNotice(ContentId id, Hold hold, WebhookEvent.Type type, Audience audience) {
  /** Each has its own notice, so that one that cannot be reached delays no other. */
  enum Audience {
    LOG,
    WEBHOOKS,
    ADMINISTRATORS,
    USER
  }

  static List<HoldNotice> of(Hold before, Hold after) {
    List<HoldNotice> notices = new ArrayList<>();
    if (before.discard().isEmpty() && after.discard().isPresent()) {
      notices.addAll(
          to(after, WebhookEvent.Type.SENDER_DISCARDED, Audience.LOG, Audience.WEBHOOKS));
    }
    if (before.status() != after.status()
        || (after.status() == Status.WARNED && !before.cause().equals(after.cause()))) {
      notices.addAll(
          switch (after.status()) {
            case HELD -> to(after, WebhookEvent.Type.SENDER_HELD, Audience.values());
            case WARNED -> to(after, WebhookEvent.Type.SENDER_WARNED, Audience.values());
            case CLEAR ->
                to(after, WebhookEvent.Type.SENDER_RELEASED, Audience.LOG, Audience.WEBHOOKS);
          });
    }
    return notices;
  }

  private static List<HoldNotice> to(Hold hold, WebhookEvent.Type type, Audience... audiences) {
    return Stream.of(audiences)
        .map(audience -> new HoldNotice(ContentId.random(), hold, type, audience))
        .toList();
  }

  WebhookEvent webhookEvent() {
    WebhookEvent event =
        WebhookEvent.of(id.toString(), type, hold.sender()).with("reason", hold.cause().reason());
    // A discard does not change the status, so the hold does not have its time.
    return type == WebhookEvent.Type.SENDER_DISCARDED ? event : event.at(hold.since());
  }

  /** The message about a hold or warning. Its bytes are the same for every recipient and retry. */
  ByteString message() {
    String domain = hold.sender().domain();
    boolean isHeld = hold.status() == Status.HELD;
    String subject =
        "Outbound mail of " + hold.sender() + (isHeld ? " is held" : " looks like spam");
    String text =
        String.join(
            "\n",
            "From: Mail System <postmaster@" + domain + ">",
            "To: " + (audience == Audience.USER ? "<" + hold.sender() + ">" : "Administrators:;"),
            "Subject: " + EncodedWords.encode(subject),
            "Date: " + ServerHeaderFormatter.date(hold.since()),
            "Message-ID: <" + id + "@" + domain + ">",
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: 8bit",
            "",
            subject + ". The reason:",
            "",
            hold.cause().reason(),
            "",
            isHeld
                ? "Messages to other servers wait until an administrator releases or discards\n"
                    + "them; do not send them again. Receiving and reading mail still work."
                : "This is a warning: messages are still being sent.",
            "",
            advice());
    return ByteString.fromString(text.replaceAll("\r?\n", "\r\n"), StandardCharsets.UTF_8);
  }

  private String advice() {
    if (audience == Audience.USER) {
      return """
          Please contact your administrator. If you did not send this mail, someone
          else may know your password: change it now, and check your forwarding and
          filters.
          """;
    }
    String review =
        """
        Review the mail under Deliverability in the admin console, or with
        'staffetta held show'. If a password was stolen, secure the account and
        discard the spam first: a release sends all mail that is still held.
        """;
    return hold.sender().account().isEmpty() && hold.status() == Status.HELD
        ? review + "\nOnly an operator can release a whole domain. Its users are not notified.\n"
        : review;
  }
}
