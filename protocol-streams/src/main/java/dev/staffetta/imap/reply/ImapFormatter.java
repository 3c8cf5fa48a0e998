package dev.staffetta.imap.reply;

import dev.staffetta.imap.grammar.MailboxNameEncoding;
import dev.staffetta.model.SystemFlags;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Formats names and sets for responses. */
public final class ImapFormatter {
  private ImapFormatter() {}

  /** A mailbox's name, quoted; a char an octet. */
  public static String mailbox(String name, MailboxNameEncoding encoding) {
    return quoted(encoding.encode(name));
  }

  /** A quoted string; the text has no control characters. */
  public static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /** An atom, a quoted string, or beyond ASCII a literal in UTF-8; a char an octet. */
  public static String astring(String text) {
    if (text.matches("[A-Za-z0-9@._+-]+")) {
      return text;
    }
    String octets = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    return octets.equals(text) ? quoted(text) : "{" + octets.length() + "}\r\n" + octets;
  }

  /** Text for people as resp-text allows it: printable US-ASCII, everything else a {@code ?}. */
  public static String responseText(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    text.chars().forEach(c -> safe.append(c >= ' ' && c < 0x7f ? (char) c : '?'));
    return safe.toString();
  }

  /** The flags a mailbox has: the system's and its keywords, in parentheses. */
  public static String flagList(List<String> keywords) {
    List<String> flags = new ArrayList<>(SystemFlags.SYSTEM_NAMES);
    flags.addAll(keywords);

    return "(" + String.join(" ", flags) + ")";
  }

  /**
   * UIDs as a uid-set in this order (RFC 4315 4): runs of ascending neighbours become ranges, so
   * that two lists of one length keep telling which belongs to which.
   */
  public static String uidSet(List<Long> uids) {
    StringBuilder text = new StringBuilder();
    int i = 0;
    while (i < uids.size()) {
      int end = i;
      while (end + 1 < uids.size() && uids.get(end + 1) == uids.get(end) + 1) {
        end++;
      }
      text.append(text.isEmpty() ? "" : ",").append(uids.get(i));
      if (end > i) {
        text.append(':').append(uids.get(end));
      }
      i = end + 1;
    }
    return text.toString();
  }
}
