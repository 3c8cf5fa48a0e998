package dev.staffetta.imap.grammar;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.sasl.CredentialDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * Reads the terminals of RFC 3501 9 from the bytes of one command, in which each literal follows
 * its announcement: {@code a1 LOGIN {3}CRLFmrc secret}.
 *
 * <p>Mutable: it has a current position, which each method advances. Used by one thread.
 */
final class ImapTokenizer {
  private static final int MAX_NUMBER_DIGITS = 19;

  private final byte[] bytes;
  private final MailboxNameEncoding names;
  private int at;

  /**
   * @param names how the client writes mailboxes' names
   */
  ImapTokenizer(byte[] bytes, MailboxNameEncoding names) {
    this.bytes = bytes;
    this.names = names;
  }

  MailboxNameEncoding nameEncoding() {
    return names;
  }

  boolean atEnd() {
    return at == bytes.length;
  }

  void expectEnd() throws ImapSyntaxException {
    if (!atEnd()) {
      throw new ImapSyntaxException("expected the end of the command at octet " + (at + 1));
    }
  }

  void skipRest() {
    at = bytes.length;
  }

  /** Where it stands, to come back to by {@link #resetTo}. */
  int position() {
    return at;
  }

  void resetTo(int place) {
    at = place;
  }

  /** Whether this octet is next. */
  boolean isNext(char c) {
    return at < bytes.length && bytes[at] == c;
  }

  boolean isDigitNext() {
    return at < bytes.length && isDigit(bytes[at]);
  }

  /** Whether it stands at the announcement of a literal that is all there is left. */
  boolean atLastAnnouncement() {
    if (!isNext('{')) {
      return false;
    }
    for (int i = at + 1; i < bytes.length; i++) {
      if (bytes[i] == '}') {
        return i == bytes.length - 1;
      }
    }
    return false;
  }

  /** Goes over this octet if it is next. */
  boolean take(char c) {
    if (isNext(c)) {
      at++;
      return true;
    }
    return false;
  }

  void expect(char c) throws ImapSyntaxException {
    if (!take(c)) {
      throw new ImapSyntaxException(
          "expected " + (c == ' ' ? "a space" : "'" + c + "'") + " at octet " + (at + 1));
    }
  }

  void space() throws ImapSyntaxException {
    expect(' ');
  }

  /** A tag: ASTRING-CHARs but no {@code +}. */
  String tag() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && isAstringChar(bytes[at]) && bytes[at] != '+') {
      at++;
    }
    return text(from, "a tag");
  }

  String atom() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && isAtomChar(bytes[at])) {
      at++;
    }
    return text(from, "an atom");
  }

  /** All up to a space or the end of a list: what is meant for a flag, whether it is one or not. */
  String flagLike() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && bytes[at] != ' ' && bytes[at] != ')') {
      at++;
    }
    return text(from, "a flag");
  }

  /** Whether a text, a char an octet, is an atom. */
  static boolean isAtom(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c < 0x7f && isAtomChar((byte) c));
  }

  /** A word of the language, in upper case: letters, digits, and {@code . - =}. */
  String keyword() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && isKeywordChar(bytes[at])) {
      at++;
    }
    return text(from, "a keyword").toUpperCase(Locale.ROOT);
  }

  /** So many letters, in upper case. */
  String letters(int count) throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && at < from + count && isLetter(bytes[at])) {
      at++;
    }
    return text(from, count + " letters").toUpperCase(Locale.ROOT);
  }

  /** Goes over this word, in any case, if it is next. */
  boolean takeWord(String word) {
    if (bytes.length - at < word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      if (upper(bytes[at + i]) != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    return true;
  }

  /** Base64 text, or the {@code =} that stands for none (RFC 4959 3). */
  String base64() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length
        && (isLetter(bytes[at]) || isDigit(bytes[at]) || "+/=".indexOf(bytes[at]) >= 0)) {
      at++;
    }
    return text(from, "Base64");
  }

  /** A number that fits in 63 bits. */
  long number() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length && isDigit(bytes[at])) {
      at++;
    }
    String digits = text(from, "a number");
    if (digits.length() > MAX_NUMBER_DIGITS) {
      throw new ImapSyntaxException("number " + digits.substring(0, 8) + "… is too large");
    }
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new ImapSyntaxException("number " + digits + " is too large");
    }
  }

  /** A number from {@code least} to 2^32-1. */
  long number32(long least) throws ImapSyntaxException {
    long number = number();
    if (number < least || number > 0xFFFF_FFFFL) {
      throw new ImapSyntaxException(
          "number " + number + " is outside the range " + least + " to 4294967295");
    }
    return number;
  }

  /** Exactly so many digits. */
  int digits(int count) throws ImapSyntaxException {
    int value = 0;
    for (int i = 0; i < count; i++) {
      if (at == bytes.length || !isDigit(bytes[at])) {
        throw new ImapSyntaxException("expected " + count + " digits at octet " + (at + 1));
      }
      value = value * 10 + bytes[at++] - '0';
    }
    return value;
  }

  /** A sequence set, or {@code $}. */
  SequenceSet sequenceSetOrSaved() throws ImapSyntaxException {
    return take('$') ? SequenceSet.SAVED : sequenceSet();
  }

  SequenceSet sequenceSet() throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length
        && (isDigit(bytes[at]) || bytes[at] == ':' || bytes[at] == ',' || bytes[at] == '*')) {
      at++;
    }
    String text = new String(bytes, from, at - from, StandardCharsets.US_ASCII);
    return SequenceSet.parse(text)
        .orElseThrow(
            () ->
                new ImapSyntaxException(
                    "expected a sequence set such as 2,4:7,9:* at octet " + (from + 1)));
  }

  /** An astring's bytes: an atom (which may hold {@code ]}) or a string. */
  byte[] astring() throws ImapSyntaxException {
    if (isNext('"') || isNext('{')) {
      return string();
    }
    return run(false);
  }

  /** A list-mailbox's bytes: as an astring, and the wildcards {@code *} and {@code %} too. */
  byte[] listMailbox() throws ImapSyntaxException {
    if (isNext('"') || isNext('{')) {
      return string();
    }
    return run(true);
  }

  /** A quoted string's or a literal's bytes. */
  byte[] string() throws ImapSyntaxException {
    if (isNext('"')) {
      return quoted();
    }
    if (isNext('{')) {
      return literal();
    }
    throw new ImapSyntaxException("expected a string at octet " + (at + 1));
  }

  /** A string, or a literal8 (RFC 3516 7); in a plain literal some clients send NUL too. */
  byte[] stringOfAnyOctets() throws ImapSyntaxException {
    return take('~') || isNext('{') ? octets() : string();
  }

  /** NIL or a string; whatever it is, it is only gone over. */
  void nstring() throws ImapSyntaxException {
    if (!takeWord("NIL")) {
      string();
    }
  }

  /**
   * A user name or password: an astring, in which eight-bit octets may stand without quotes, too,
   * as some clients send them.
   */
  String credential() throws ImapSyntaxException {
    if (isNext('"') || isNext('{')) {
      return CredentialDecoder.of(string());
    }
    int from = at;
    while (at < bytes.length && (isAstringChar(bytes[at]) || bytes[at] < 0)) {
      at++;
    }
    if (at == from) {
      throw new ImapSyntaxException("expected an atom or a string at octet " + (at + 1));
    }
    return CredentialDecoder.of(Arrays.copyOfRange(bytes, from, at));
  }

  /** The astring as text in UTF-8. */
  String utf8Astring() throws ImapSyntaxException {
    return decode(astring(), StandardCharsets.UTF_8);
  }

  static String decode(byte[] text, Charset charset) throws ImapSyntaxException {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(text)).toString();
    } catch (CharacterCodingException e) {
      throw new ImapSyntaxException("the string is not valid " + charset.name());
    }
  }

  private byte[] run(boolean wildcards) throws ImapSyntaxException {
    int from = at;
    while (at < bytes.length
        && (isAstringChar(bytes[at]) || (wildcards && isWildcard(bytes[at])))) {
      at++;
    }
    if (at == from) {
      throw new ImapSyntaxException("expected an atom or a string at octet " + (at + 1));
    }
    return Arrays.copyOfRange(bytes, from, at);
  }

  /**
   * Eight-bit octets are let pass, as RFC 9051 9 does with UTF-8; who reads the text decodes it.
   */
  private byte[] quoted() throws ImapSyntaxException {
    expect('"');
    int end = at;
    while (end < bytes.length && bytes[end] != '"') {
      end += bytes[end] == '\\' ? 2 : 1;
    }
    byte[] text = new byte[Math.min(end, bytes.length) - at];
    int length = 0;
    while (!take('"')) {
      if (at == bytes.length) {
        throw new ImapSyntaxException("unterminated quoted string");
      }
      if (take('\\') && !isNext('"') && !isNext('\\')) {
        throw new ImapSyntaxException(
            "only \\\" and \\\\ may follow a backslash in a quoted string");
      }
      byte b = bytes[at++];
      if (b == 0 || b == '\r' || b == '\n') {
        throw new ImapSyntaxException("a quoted string must not contain NUL, CR or LF");
      }
      text[length++] = b;
    }
    return Arrays.copyOf(text, length);
  }

  private byte[] literal() throws ImapSyntaxException {
    byte[] text = octets();
    for (byte b : text) {
      if (b == 0) {
        throw new ImapSyntaxException("a literal must not contain NUL (RFC 3501 9, CHAR8)");
      }
    }
    return text;
  }

  private byte[] octets() throws ImapSyntaxException {
    expect('{');
    long size = number();
    take('+');
    expect('}');
    take('\r');
    expect('\n');
    if (size > bytes.length - at) {
      throw new ImapSyntaxException("incomplete literal");
    }
    int from = at;
    at += (int) size;
    return Arrays.copyOfRange(bytes, from, at);
  }

  private String text(int from, String expected) throws ImapSyntaxException {
    if (at == from) {
      throw new ImapSyntaxException("expected " + expected + " at octet " + (at + 1));
    }
    return new String(bytes, from, at - from, StandardCharsets.US_ASCII);
  }

  private static boolean isAtomChar(byte b) {
    return b > ' ' && b < 0x7f && "(){%*\"\\]".indexOf(b) < 0;
  }

  private static boolean isAstringChar(byte b) {
    return isAtomChar(b) || b == ']';
  }

  private static boolean isWildcard(byte b) {
    return b == '*' || b == '%';
  }

  private static boolean isKeywordChar(byte b) {
    return isLetter(b) || isDigit(b) || b == '.' || b == '-' || b == '=';
  }

  private static boolean isLetter(byte b) {
    return (b >= 'A' && b <= 'Z') || (b >= 'a' && b <= 'z');
  }

  private static boolean isDigit(byte b) {
    return b >= '0' && b <= '9';
  }

  private static int upper(byte b) {
    return b >= 'a' && b <= 'z' ? b - 32 : b;
  }
}
