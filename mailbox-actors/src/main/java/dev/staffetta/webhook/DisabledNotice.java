package dev.staffetta.webhook;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.message.ServerHeaderFormatter;
import dev.staffetta.webhook.proto.WebhookProto.EndpointStatus;
import java.time.Instant;
import org.apache.pekko.util.ByteString;

/** The message about a disabled endpoint. It omits the URL, which may contain a token. */
record DisabledNotice(EndpointId endpoint, EndpointStatus status) {
  /** The same in each retry, so that the mailbox recognizes a repeat. */
  ContentId id() {
    return new ContentId(0, status.getLastFailure()).derived("webhook disabled", endpoint.id());
  }

  ByteString message(MailAddress recipient) {
    String scope = endpoint.owner().isOperator() ? "" : " --domain " + endpoint.owner();
    return ByteString.fromString(
        String.join(
            "\r\n",
            "From: Mail System <postmaster@" + recipient.domain() + ">",
            "To: <" + recipient + ">",
            "Subject: Webhook " + endpoint.id() + " is disabled",
            "Date: " + ServerHeaderFormatter.date(Instant.ofEpochMilli(status.getLastFailure())),
            "Message-ID: <" + id() + "@" + recipient.domain() + ">",
            "Auto-Submitted: auto-generated",
            "",
            "A webhook of " + endpoint.owner() + " answered 410 Gone, or kept failing for days.",
            "Its events are now dropped. See the last error, fix the endpoint and enable",
            "it again, in the admin console or with:",
            "",
            "  staffetta webhook list" + scope,
            "  staffetta webhook enable " + endpoint.id() + scope,
            ""));
  }
}
