package dev.staffetta.smtp.grammar;

import dev.staffetta.config.DomainName;
import dev.staffetta.model.MailAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses and formats paths and mailboxes (RFC 5321 4.1.2, with the non-ASCII characters of RFC 6531
 * 3.3).
 *
 * <p>Any input yields a result or a {@link SmtpSyntaxException}. Only its own host may interpret a
 * local part (RFC 5321 2.3.11), and some hosts have issued addresses with consecutive or trailing
 * dots. Angle brackets are optional, because old clients omit them.
 */
public final class SmtpPathSyntax {
  /**
   * In octets. RFC 5321 4.5.3.1.1 has 64 for what every server must take, and senders that carry a
   * recipient in them (VERP, SRS) are longer every day.
   */
  private static final int MAX_LOCAL_PART = 256;

  /** RFC 5321 4.5.3.1.2, in octets. */
  private static final int MAX_DOMAIN = 255;

  /** RFC 1035 2.3.4, in octets. */
  private static final int MAX_LABEL = 63;

  private final CommandLineCursor text;
  private final String status;

  /**
   * @param status the enhanced status code of a fault: 5.1.7 for a sender, 5.1.3 for a recipient
   */
  private SmtpPathSyntax(CommandLineCursor text, String status) {
    this.text = text;
    this.status = status;
  }

  /** An address as people write it; empty: it is none. */
  public static Optional<MailAddress> address(String text) {
    try {
      CommandLineCursor cursor = new CommandLineCursor("<" + text + ">");
      return forwardPath(cursor).filter(address -> cursor.atEnd());
    } catch (SmtpSyntaxException e) {
      return Optional.empty();
    }
  }

  /** Reverse-path; empty: the null sender. */
  static Optional<MailAddress> reversePath(CommandLineCursor text) throws SmtpSyntaxException {
    if (text.skipIgnoringCase("<>")) {
      return Optional.empty();
    }
    return Optional.of(new SmtpPathSyntax(text, "5.1.7").path());
  }

  /** Forward-path; empty: {@code <postmaster>} (RFC 5321 4.1.1.3). */
  static Optional<MailAddress> forwardPath(CommandLineCursor text) throws SmtpSyntaxException {
    if (text.skipIgnoringCase("<postmaster>") || text.skipWordIgnoringCase("postmaster")) {
      return Optional.empty();
    }
    return Optional.of(new SmtpPathSyntax(text, "5.1.3").path());
  }

  private MailAddress path() throws SmtpSyntaxException {
    if (text.atEnd()) {
      throw fault("expected an address: <local-part@domain>");
    }
    boolean isInBrackets = text.skip('<');
    if (isInBrackets && text.isAt('@')) {
      sourceRoute();
    }
    MailAddress mailbox = mailbox();
    if (isInBrackets && !text.skip('>')) {
      throw fault("the address is not closed with '>' after its domain");
    }
    return mailbox;
  }

  /** {@code @a,@b:} is accepted and says nothing (RFC 5321 4.1.1.3, Appendix C). */
  private void sourceRoute() throws SmtpSyntaxException {
    do {
      if (!text.skip('@')) {
        throw fault("a source route must be @domain,@domain: before the address");
      }
      domain();
    } while (text.skip(','));
    if (!text.skip(':')) {
      throw fault("a source route must end with ':'");
    }
  }

  private MailAddress mailbox() throws SmtpSyntaxException {
    String localPart = text.isAt('"') ? quotedString() : unquoted();
    if (localPart.getBytes(StandardCharsets.UTF_8).length > MAX_LOCAL_PART) {
      throw fault("the local part is longer than " + MAX_LOCAL_PART + " octets");
    }
    if (!text.skip('@')) {
      throw fault("the address has no '@domain' after its local part");
    }
    String domain = text.isAt('[') ? addressLiteral() : domain();
    return new MailAddress(localPart, domain);
  }

  /** Atoms and dots, in any order. */
  private String unquoted() throws SmtpSyntaxException {
    String localPart = text.takeWhile(c -> isAtext(c) || c == '.');
    if (localPart.isEmpty()) {
      throw fault("the local part is missing, or has a character that must be quoted");
    }
    return localPart;
  }

  /** What it stands for, without quotes and backslashes. */
  private String quotedString() throws SmtpSyntaxException {
    text.skip('"');
    StringBuilder localPart = new StringBuilder();
    while (!text.skip('"')) {
      int c = text.next();
      if (c == '\\') {
        c = text.next();
        if (c > '~') {
          throw fault("only a printable ASCII character may follow a backslash");
        }
      }
      if (c < ' ' || (c >= 0x7f && !isUtf8NonAscii(c))) {
        throw fault("the quoted local part is not closed, or has a control character");
      }
      localPart.append((char) c);
    }
    if (localPart.isEmpty()) {
      // The grammar has it, but no mailbox anywhere can be named so.
      throw fault("the local part is empty");
    }
    return localPart.toString();
  }

  /**
   * Lower-case, a label that is not ASCII in its ASCII form, by which domains are compared. DNS
   * knows names with underscores, and some send mail.
   */
  private String domain() throws SmtpSyntaxException {
    String domain = text.takeWhile(c -> isLetterOrDigit(c) || "-._".indexOf(c) >= 0);
    if (!isAscii(domain)) {
      domain = DomainName.normalize(domain);
      if (!isAscii(domain)) {
        throw fault("the domain is not a valid internationalized domain name");
      }
    }
    if (domain.length() > MAX_DOMAIN) {
      throw fault("the domain is longer than " + MAX_DOMAIN + " octets");
    }
    if (!isDomain(domain.replace('_', 'x'))) {
      throw fault("the domain must be labels of letters, digits and inner hyphens, with dots");
    }
    return domain.toLowerCase(Locale.ROOT);
  }

  /** Whether it is a Domain of ASCII labels. */
  public static boolean isDomain(String domain) {
    for (String label : domain.split("\\.", -1)) {
      if (label.isEmpty()
          || label.length() > MAX_LABEL
          || label.startsWith("-")
          || label.endsWith("-")
          || !label.chars().allMatch(c -> isAsciiLetterOrDigit(c) || c == '-')) {
        return false;
      }
    }
    return true;
  }

  /** Whether it is an address literal with its brackets. */
  public static boolean isAddressLiteral(String domain) {
    return domain.startsWith("[")
        && domain.endsWith("]")
        && AddressLiteral.isValid(domain.substring(1, domain.length() - 1));
  }

  private String addressLiteral() throws SmtpSyntaxException {
    text.skip('[');
    String literal = text.takeWhile(c -> c != ']' && c != '>');
    if (!text.skip(']') || !AddressLiteral.isValid(literal)) {
      throw fault("an address literal must have the form [1.2.3.4] or [IPv6:2001:db8::1]");
    }
    return "[" + literal.toLowerCase(Locale.ROOT) + "]";
  }

  /**
   * An address as a Mailbox of the grammar, quoted where it must be; what {@link #reversePath}
   * reads back as the same address.
   */
  public static String mailbox(MailAddress address) {
    return localPart(address.localPart()) + "@" + address.domain();
  }

  private static String localPart(String localPart) {
    return isDotString(localPart)
        ? localPart
        : "\"" + localPart.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /** Whether a local part needs no quotes, and can be one of ours. */
  public static boolean isDotString(String localPart) {
    return !localPart.isEmpty()
        && !localPart.startsWith(".")
        && !localPart.endsWith(".")
        && !localPart.contains("..")
        && localPart.chars().allMatch(c -> isAtext(c) || c == '.');
  }

  /** Whether an address needs SMTPUTF8; its domain is ASCII always. */
  public static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  /** RFC 5322 3.2.3, with what RFC 6531 3.3 adds. */
  public static boolean isAtext(int c) {
    return isAsciiLetterOrDigit(c) || isUtf8NonAscii(c) || "!#$%&'*+-/=?^_`{|}~".indexOf(c) >= 0;
  }

  private static boolean isLetterOrDigit(int c) {
    return isAsciiLetterOrDigit(c) || isUtf8NonAscii(c);
  }

  /** RFC 6531 3.3, but for the control characters among them: they would end up in logs. */
  private static boolean isUtf8NonAscii(int c) {
    return c >= 0xa0 && c != 0x2028 && c != 0x2029;
  }

  private static boolean isAsciiLetterOrDigit(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  private SmtpSyntaxException fault(String text) {
    return new SmtpSyntaxException(501, status, text);
  }
}
