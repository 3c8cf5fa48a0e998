package dev.staffetta.report;

import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.QuotedPrintableEncoder;
import dev.staffetta.model.MailAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;
import org.jsoup.Jsoup;

/**
 * An automatic reply, such as a vacation auto-reply (RFC 3834, RFC 5230 5).
 *
 * @param id by which it is known; stands in its Message-ID
 * @param from whose it is
 * @param name of whose it is; may be empty
 * @param subject empty: one made of the mail's
 * @param mail that is answered
 */
public record AutomaticReply(
    String id,
    MailAddress from,
    String name,
    MailAddress to,
    Instant date,
    Optional<String> subject,
    Body words,
    OriginalMessage mail) {
  /** What it says. */
  public sealed interface Body {}

  /** Text, the same as HTML, or both; where there is none of either a sentence says the least. */
  public record TextBody(Optional<String> text, Optional<String> html) implements Body {}

  /** A part of MIME, as its writer has it: fields, an empty line, a body (RFC 5230 4.4). */
  public record MimeBody(String text) implements Body {}

  /**
   * What is said again of the mail that is answered. All are fields' values, unfolded, a char an
   * octet.
   */
  public record OriginalMessage(
      Optional<String> subject, Optional<String> messageId, Optional<String> references) {}

  private static final String DEFAULT_TEXT = "I am away, and will read your mail when I am back.";

  private static final Pattern MESSAGE_ID =
      Pattern.compile("<[^<>\\s\\x00-\\x1f\\x7f-\\xff]{1,500}>");

  /** So many of the mails before it are named. */
  private static final int MAX_REFERENCES = 20;

  /** Longer ones are cut: who answers himself could make them grow for ever. */
  private static final int MAX_SUBJECT_LENGTH = 500;

  /** With CRLF line ends, and without a Return-Path. */
  public ByteString compose() {
    return compose("Auto-Submitted: auto-replied\r\n");
  }

  /**
   * The same as a Sieve notification (RFC 5436 2.7.1).
   *
   * @param owner of the script
   * @param importance 1 (high) to 3 (low)
   */
  public ByteString composeNotification(MailAddress owner, int importance) {
    String quoted = owner.toString().replace("\\", "\\\\").replace("\"", "\\\"");
    return compose(
        field("Auto-Submitted", "auto-notified; owner-email=\"" + quoted + "\"")
            + field("Importance", List.of("high", "normal", "low").get(importance - 1)));
  }

  private ByteString compose(String fields) {
    StringBuilder message = new StringBuilder();
    message.append(field("From", author()));
    message.append(field("To", to.toString()));
    message.append(text("Subject", subject.filter(own -> !own.isBlank()).orElse(made())));
    message.append(field("Date", DsnComposer.date(date)));
    message.append(field("Message-ID", "<" + id + "@" + from.domain() + ">"));
    List<String> ids = ids(mail.messageId());
    if (!ids.isEmpty()) {
      List<String> before = new ArrayList<>(ids(mail.references()));
      before.removeAll(ids);
      before.add(ids.get(0));
      message.append(field("In-Reply-To", ids.get(0)));
      message.append(
          field(
              "References",
              String.join(
                  " ",
                  before.subList(Math.max(0, before.size() - MAX_REFERENCES), before.size()))));
    }
    message.append(fields).append("MIME-Version: 1.0\r\n");
    message.append(words instanceof MimeBody part ? part(part.text()) : plain((TextBody) words));
    return ByteString.fromString(message.toString(), StandardCharsets.UTF_8);
  }

  private String author() {
    String clean = FieldTextFormatter.clean(name, true);
    if (clean.isEmpty()) {
      return from.toString();
    }
    boolean isAscii = clean.chars().allMatch(c -> c < 0x80) && !clean.contains("=?");
    String phrase =
        isAscii
            ? "\"" + clean.replace("\\", "\\\\").replace("\"", "\\\"") + "\""
            : EncodedWords.encode(clean);
    return phrase + " <" + from + ">";
  }

  private String made() {
    return "Auto: " + mail.subject().map(EncodedWords::decode).orElse("your message");
  }

  private static String field(String name, String value) {
    return FieldTextFormatter.field(name, value);
  }

  private static String text(String name, String text) {
    String clean = FieldTextFormatter.clean(text, true);
    String cut =
        clean.codePointCount(0, clean.length()) <= MAX_SUBJECT_LENGTH
            ? clean
            : clean.substring(0, clean.offsetByCodePoints(0, MAX_SUBJECT_LENGTH));
    boolean isAscii = cut.chars().allMatch(c -> c < 0x80) && !cut.contains("=?");
    return field(name, isAscii ? cut : EncodedWords.encode(cut));
  }

  private static List<String> ids(Optional<String> field) {
    List<String> ids = new ArrayList<>();
    Matcher matcher = MESSAGE_ID.matcher(field.orElse(""));
    while (matcher.find()) {
      ids.add(matcher.group());
    }
    return ids;
  }

  private String plain(TextBody said) {
    String text =
        said.text()
            .or(() -> said.html().map(html -> Jsoup.parse(html).body().wholeText().strip()))
            .filter(own -> !own.isBlank())
            .orElse(DEFAULT_TEXT);
    if (said.html().filter(html -> !html.isBlank()).isEmpty()) {
      return body("plain", text);
    }
    String boundary = "=_reply_" + id;
    return "Content-Type: multipart/alternative; boundary=\""
        + boundary
        + "\"\r\n\r\n--"
        + boundary
        + "\r\n"
        + body("plain", text)
        + "--"
        + boundary
        + "\r\n"
        + body("html", said.html().get())
        + "--"
        + boundary
        + "--\r\n";
  }

  private static String body(String subtype, String text) {
    String lines = lines(text);
    return "Content-Type: text/"
        + subtype
        + "; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n"
        + QuotedPrintableEncoder.encodeText(lines);
  }

  /** With CRLF line ends, the last one, too. */
  private static String lines(String text) {
    String lines = text.replaceAll("\\r\\n|\\r|\\n", "\r\n");
    return lines.endsWith("\r\n") ? lines : lines + "\r\n";
  }

  /** Of its writer's header only what says what the body is; the rest is ours to say. */
  private static String part(String text) {
    String lines = lines(text);
    int end = lines.startsWith("\r\n") ? 0 : lines.indexOf("\r\n\r\n") + 2;
    if (end == 1) {
      return body("plain", text);
    }
    StringBuilder header = new StringBuilder();
    boolean isOfContent = false;
    for (String line : lines.substring(0, end).lines().toList()) {
      boolean isFolded = line.startsWith(" ") || line.startsWith("\t");
      isOfContent = isFolded ? isOfContent : line.regionMatches(true, 0, "Content-", 0, 8);
      if (isOfContent) {
        header.append(line).append("\r\n");
      }
    }
    String body = lines.substring(end);
    boolean isEightBit =
        body.chars().anyMatch(c -> c >= 0x80)
            && !header.toString().toLowerCase(Locale.ROOT).contains("content-transfer-encoding:");
    return header + (isEightBit ? "Content-Transfer-Encoding: 8bit\r\n" : "") + body;
  }
}
