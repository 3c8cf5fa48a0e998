package dev.staffetta.imap.reply;

import dev.staffetta.imap.grammar.MailboxNameEncoding;
import dev.staffetta.model.SystemFlags;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Formats names and sets for responses. */
public final class ImapFormatter {
  private ImapFormatter() {}

  /** Formats a mailbox name as a quoted string, one char per octet. */
  public static String mailbox(String name, MailboxNameEncoding encoding) {
    return quoted(encoding.encode(name));
  }

  /** Formats a quoted string; the text must not contain control characters. */
  public static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /**
   * Formats text as an atom, a quoted string or, if not ASCII, a UTF-8 literal; one char per octet.
   */
  public static String astring(String text) {
    if (text.matches("[A-Za-z0-9@._+-]+")) {
      return text;
    }
    String octets = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    return octets.equals(text) ? quoted(text) : "{" + octets.length() + "}\r\n" + octets;
  }

  /**
   * Sanitizes human-readable text for resp-text, replacing everything but printable US-ASCII with
   * {@code ?}.
   */
  public static String responseText(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    text.chars().forEach(c -> safe.append(c >= ' ' && c < 0x7f ? (char) c : '?'));
    return safe.toString();
  }

  /** Formats the system flags and a mailbox's keywords as a parenthesized list. */
  public static String flagList(List<String> keywords) {
    List<String> flags = new ArrayList<>(SystemFlags.SYSTEM_NAMES);
    flags.addAll(keywords);

    return "(" + String.join(" ", flags) + ")";
  }

  /**
   * Formats UIDs as a uid-set in the given order (RFC 4315 4). Only consecutive ascending UIDs
   * become ranges, so that two lists of equal length still correspond by position.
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
