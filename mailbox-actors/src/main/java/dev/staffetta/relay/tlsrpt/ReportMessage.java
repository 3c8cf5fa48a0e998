package dev.staffetta.relay.tlsrpt;

import dev.staffetta.mime.MessageParser;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A report as a mail message. It is small, so it is held in memory. */
public record ReportMessage(ContentId content, MessageSummary summary, ByteString all)
    implements SpooledMessage {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, d MMM yyyy HH:mm:ss '+0000'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);
  private static final String BOUNDARY = "=_report";

  /**
   * What programs read of it.
   *
   * @param type of its media
   */
  public record ReportAttachment(String type, String name, ByteString bytes) {}

  /**
   * Its text, without a signature.
   *
   * @param fields lines of its header besides those that every message has
   * @param type of its body, but for the boundary
   * @param words lines for people
   */
  public static ByteString text(
      String from,
      String to,
      Instant now,
      List<String> fields,
      String type,
      List<String> words,
      ReportAttachment file) {
    List<String> lines = new ArrayList<>(List.of("From: " + from, "To: " + to));
    lines.add("Date: " + DATE.format(now));
    lines.addAll(fields);
    lines.addAll(
        List.of(
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
            "Content-Type: " + type + "; boundary=\"" + BOUNDARY + "\"",
            "",
            "--" + BOUNDARY,
            "Content-Type: text/plain; charset=us-ascii",
            ""));
    lines.addAll(words);
    lines.addAll(
        List.of(
            "",
            "--" + BOUNDARY,
            "Content-Type: " + file.type(),
            "Content-Transfer-Encoding: base64",
            "Content-Disposition: attachment;",
            " filename=\"" + file.name() + "\"",
            "",
            Base64.getMimeEncoder(76, "\r\n".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(file.bytes().toArrayUnsafe()),
            "--" + BOUNDARY + "--",
            ""));
    return ByteString.fromString(String.join("\r\n", lines), StandardCharsets.UTF_8);
  }

  /** The text of a report on TLS (RFC 8460 5.3), without a signature. */
  static ByteString text(TlsReport report, String from, String to, Instant now) {
    return text(
        from,
        to,
        now,
        List.of(
            "Subject: Report Domain: " + report.domain(),
            " Submitter: " + report.submitter(),
            " Report-ID: <" + report.id() + ">",
            "Message-ID: <tls-report." + report.id() + ">",
            "TLS-Report-Domain: " + report.domain(),
            "TLS-Report-Submitter: " + report.submitter(),
            // RFC 8689 5: it may be the very TLS that is broken.
            "TLS-Required: No"),
        "multipart/report; report-type=\"tlsrpt\"",
        List.of(
            "This is a report on the TLS sessions for mail to " + report.domain() + " on",
            report.day() + " (UTC), counted by " + report.submitter() + ". The attachment is",
            "machine-readable (RFC 8460)."),
        new ReportAttachment("application/tlsrpt+gzip", report.fileName(), report.compressed()));
  }

  /** Of its whole text. */
  static ReportMessage of(ByteString text) {
    return of(ContentId.random(), text);
  }

  /**
   * Of its whole text.
   *
   * @param content by which it is known where it is sent again
   */
  public static ReportMessage of(ContentId content, ByteString text) {
    return new ReportMessage(content, MessageParser.parse(text), text);
  }

  @Override
  public long size() {
    return all.size();
  }

  @Override
  public Source<ByteString, NotUsed> bytes() {
    return Source.single(all);
  }

  @Override
  public void release() {}
}
