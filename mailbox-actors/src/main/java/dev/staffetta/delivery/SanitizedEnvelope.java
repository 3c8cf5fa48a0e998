package dev.staffetta.delivery;

import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.EnvelopeOptions;
import dev.staffetta.model.EnvelopeOptions.ForRecipient;
import dev.staffetta.model.EnvelopeOptions.Notify;
import dev.staffetta.model.MailAddress;
import dev.staffetta.relay.DsnRequest.ReportedRecipient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The parts of an envelope that may be repeated in reports and passed to other servers. An inbound
 * message can name anyone as its sender, who then receives the reports. So only recipient data that
 * we know ourselves is repeated: neither the detail of a plus address nor an ORCPT (RFC 3461 4.2).
 * For locally submitted mail, everything is repeated.
 *
 * @param all where the mail goes
 */
record SanitizedEnvelope(EnvelopeOptions options, ResolvedRecipients all) {
  static boolean isInbound(EnvelopeOptions options) {
    return options.submitter().isEmpty();
  }

  /** The options by the recipients that are repeated. */
  EnvelopeOptions sanitized() {
    if (!isInbound(options)) {
      return options;
    }
    Map<MailAddress, ForRecipient> asked = new LinkedHashMap<>();
    options
        .recipients()
        .forEach(
            (recipient, what) ->
                asked.putIfAbsent(
                    all.name(recipient), new ForRecipient(what.reports(), Optional.empty())));
    return options.with(asked);
  }

  ReportedRecipient sanitized(ReportedRecipient recipient) {
    return isInbound(options)
        ? new ReportedRecipient(
            all.name(recipient.recipient()),
            recipient.reply(),
            recipient.remoteHost(),
            recipient.lastAttempt(),
            recipient.isRelayed())
        : recipient;
  }

  /**
   * What is asked of the next server for an address that another led to. It is never asked to
   * report success, since its report would name the address; the sender hears of that from us.
   *
   * @param origin the sender's own recipient, whom he is told of (RFC 3461 5.2.7)
   */
  ForRecipient nextHopOptions(MailAddress address, MailAddress origin) {
    ForRecipient asked = options.of(origin);
    if (address.equals(origin)) {
      return asked;
    }
    if (isInbound(options)) {
      return withoutSuccess(
          new ForRecipient(asked.reports(), Optional.of(original(all.name(origin)))));
    }
    return withoutSuccess(
        new ForRecipient(
            asked.reports(), asked.originalRecipient().or(() -> Optional.of(original(origin)))));
  }

  /** The envelope of a mail that goes on from one of its recipients, who has it for the sender. */
  Envelope forwardedEnvelope(Envelope envelope, MailAddress recipient) {
    return new Envelope(
            envelope.reversePath(),
            List.of(recipient),
            options.with(Map.of(recipient, withoutSuccess(options.of(recipient)))))
        .with(envelope.dmarcFailure())
        .with(envelope.author());
  }

  private static String original(MailAddress recipient) {
    boolean isAscii = recipient.toString().chars().allMatch(c -> c < 0x80);
    return (isAscii ? "rfc822;" : "utf-8;") + recipient;
  }

  /** The same, but nobody is to tell that it arrived. */
  private static ForRecipient withoutSuccess(ForRecipient asked) {
    return new ForRecipient(
        asked
            .reports()
            .map(
                reports ->
                    reports.stream()
                        .filter(report -> report != Notify.SUCCESS)
                        .collect(Collectors.toUnmodifiableSet())),
        asked.originalRecipient());
  }
}
