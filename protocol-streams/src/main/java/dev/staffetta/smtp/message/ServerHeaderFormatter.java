package dev.staffetta.smtp.message;

import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.grammar.SmtpPathSyntax;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Formatting shared by the header fields that this server adds. */
public final class ServerHeaderFormatter {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, d MMM yyyy HH:mm:ss Z", Locale.US).withZone(ZoneOffset.UTC);

  private ServerHeaderFormatter() {}

  /** As Date and Received have it. */
  public static String date(Instant instant) {
    return DATE.format(instant);
  }

  /** The first field of all (RFC 5321 4.4). */
  public static String returnPath(Optional<MailAddress> sender) {
    return "Return-Path: <" + sender.map(SmtpPathSyntax::mailbox).orElse("") + ">\r\n";
  }
}
