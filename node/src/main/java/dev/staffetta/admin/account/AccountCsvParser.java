package dev.staffetta.admin.account;

import dev.staffetta.config.Unicode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Parses a list of accounts line by line, as people and spreadsheets save it. Fields are separated
 * by commas, semicolons or tabs and may be quoted (RFC 4180); surrounding spaces, trailing empty
 * fields, a title and a header row are accepted. A header row names the columns; without one, a
 * line is {@code address,password}.
 *
 * <p>Stateful and not thread-safe.
 */
public final class AccountCsvParser {
  /** Lines above a list that are of another kind. */
  private static final int MAX_TITLES = 5;

  private static final String SEPARATORS = ",;\t|";

  /** What a heading calls a password, in the languages that most spreadsheets are in. */
  private static final Pattern PASSWORD_NAME =
      Pattern.compile(
          "pass|pwd|kennwort|contrase|clave|senha|wachtwoord|lösenord|adgangskode|salasana|hasło|"
              + "heslo|jelszó|parol|пароль|парола|şifre|lozinka|geslo|κωδικός|パスワード|密码|密碼|비밀번호");

  private static final List<Pattern> ADDRESS_NAMES =
      List.of(
          Pattern.compile("e-?mail|e-?post|correo|courriel|почт|メール|邮|郵|메일"),
          Pattern.compile("add?ress|indirizzo|direcci|endere|адрес|アドレス"),
          Pattern.compile("user|account|login|benutzer|konto|utente|usuario|utilisateur|mailbox"));

  /** A name has words, perhaps a remark in brackets; what has digits may be a password. */
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{M}\\s()\\[\\]_/.:*-]{1,60}");

  private final Map<String, Long> lines = new HashMap<>();
  private boolean mayBeginWithNames;
  private int titles;
  private int addressColumn;
  private int passwordColumn = 1;
  private int columns = 2;
  private char usual;

  /**
   * A list, or a part of one.
   *
   * @param isBeginning whether a title and a heading may come first
   */
  public AccountCsvParser(boolean isBeginning) {
    this.mayBeginWithNames = isBeginning;
  }

  /** What a line says. */
  public sealed interface Row {
    /** An account and its password, as they are written. */
    record Account(String address, String password) implements Row {}

    /** A title, a heading, or a line without a word. */
    record Ignored() implements Row {}

    /**
     * A line that is none of these.
     *
     * @param address as far as it could be read
     */
    record Unreadable(String address, String error) implements Row {}
  }

  /** A field, and whether it stood in quotes: then each space counts. */
  private record Field(String text, boolean isQuoted) {}

  /**
   * Reads the next row, which is one line unless a quoted field has line breaks.
   *
   * @param number of the line in its file, for what is said of it
   */
  public Row read(String line, long number) {
    String text = withoutBom(line);
    if (text.chars().allMatch(c -> isSpace(c) || SEPARATORS.indexOf(c) >= 0 || c == '"')) {
      return new Row.Ignored();
    }
    if (mayBeginWithNames && text.matches("(?i)sep=.")) {
      usual = text.charAt(text.length() - 1);
      return new Row.Ignored();
    }
    List<Field> fields;
    try {
      fields = split(text, separator(text));
    } catch (IllegalArgumentException e) {
      return new Row.Unreadable("", e.getMessage());
    }
    if (mayBeginWithNames && (isTitle(fields) || isHeading(fields, text))) {
      return new Row.Ignored();
    }
    mayBeginWithNames = false;
    return account(fields, number);
  }

  /**
   * How many lines the row takes that begins with the first of these: a quoted field may contain
   * line breaks (RFC 4180 2.6). A quote that these lines do not close properly is taken for a
   * mistake in the first line, so that it does not swallow the others.
   */
  int countLinesOfRow(Iterable<String> upcoming) {
    char separator = 0;
    int count = 0;
    for (String line : upcoming) {
      boolean isFirst = count++ == 0;
      if (separator == 0) {
        separator = findSeparator(isFirst ? line : '"' + line);
      }
      Quoting quoting = quoting(isFirst ? withoutBom(line) : line, separator, !isFirst);
      if (quoting != Quoting.OPEN) {
        return quoting == Quoting.CLOSED ? count : 1;
      }
    }
    return 1;
  }

  /** The state of the quotes at the end of a line. */
  private enum Quoting {
    OPEN,
    CLOSED,
    MALFORMED
  }

  private static Quoting quoting(String line, char separator, boolean beginsQuoted) {
    boolean isQuoted = beginsQuoted;
    boolean isAfterQuote = false;
    boolean isFieldStart = !beginsQuoted;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (isQuoted) {
        if (line.startsWith("\"\"", i)) {
          i++;
        } else if (c == '"') {
          isQuoted = false;
          isAfterQuote = true;
        }
      } else if (c == separator) {
        isFieldStart = true;
        isAfterQuote = false;
      } else if (!isSpace(c)) {
        if (isAfterQuote) {
          return Quoting.MALFORMED;
        }
        isQuoted = isFieldStart && c == '"';
        isFieldStart = false;
      }
    }
    return isQuoted ? Quoting.OPEN : Quoting.CLOSED;
  }

  private static String withoutBom(String line) {
    return line.startsWith("\uFEFF") ? line.substring(1) : line;
  }

  private Row account(List<Field> fields, long number) {
    String address = text(fields, addressColumn);
    String password = text(fields, passwordColumn);
    if (address.contains("\n") || password.contains("\n")) {
      long breaks =
          fields.stream().flatMapToInt(f -> f.text().chars()).filter(c -> c == '\n').count();
      return new Row.Unreadable(
          address.lines().findFirst().orElse(""),
          "the quoted address or password has a line break; skipped up to line "
              + (number + breaks));
    }
    if (fields.size() == 1) {
      return new Row.Unreadable("", "no comma; a line is 'address,password'");
    }
    // A password with a comma that nobody put in quotes must not be cut.
    if (fields.stream().skip(columns).anyMatch(field -> !field.text().isEmpty())) {
      return new Row.Unreadable(
          address,
          "more than "
              + (columns == 2 ? "two" : columns)
              + " fields; put a password with a comma in double quotes, or say in a first"
              + " line which column is which, as 'address,password,name'");
    }
    if (password.isEmpty()) {
      return new Row.Unreadable(address, "no password");
    }
    Long before = lines.putIfAbsent(Unicode.toLowerCase(address), number);
    return before == null
        ? new Row.Account(address, password)
        : new Row.Unreadable(address, "duplicate of line " + before);
  }

  private static String text(List<Field> fields, int column) {
    return column < fields.size() ? fields.get(column).text() : "";
  }

  /** Whether only one field is written, and that is no address; counts them. */
  private boolean isTitle(List<Field> fields) {
    List<Field> written = fields.stream().filter(field -> !field.text().isEmpty()).toList();
    return written.size() == 1 && !written.get(0).text().contains("@") && titles++ < MAX_TITLES;
  }

  /** Whether the fields name columns; learns which is which. */
  private boolean isHeading(List<Field> fields, String line) {
    if (!fields.stream().allMatch(f -> f.text().isEmpty() || NAME.matcher(f.text()).matches())) {
      return false;
    }
    OptionalInt password = column(fields, PASSWORD_NAME, OptionalInt.empty());
    Optional<OptionalInt> address =
        ADDRESS_NAMES.stream()
            .map(name -> column(fields, name, password))
            .filter(OptionalInt::isPresent)
            .findFirst();
    if (password.isEmpty() || address.isEmpty()) {
      return false;
    }
    addressColumn = address.get().getAsInt();
    passwordColumn = password.getAsInt();
    usual = separator(line);
    columns = fields.size();
    while (fields.get(columns - 1).text().isEmpty()) {
      columns--;
    }
    mayBeginWithNames = false;
    return true;
  }

  /** The first column with such a name that is not taken, as "Email password" is. */
  private static OptionalInt column(List<Field> fields, Pattern name, OptionalInt taken) {
    for (int i = 0; i < fields.size(); i++) {
      if (!taken.equals(OptionalInt.of(i))
          && name.matcher(fields.get(i).text().toLowerCase(Locale.ROOT)).find()) {
        return OptionalInt.of(i);
      }
    }
    return OptionalInt.empty();
  }

  private char separator(String line) {
    char found = findSeparator(line);
    return found == 0 ? ',' : found;
  }

  /** The heading's, else the first there is: an address has none, and comes first. 0 if none. */
  private char findSeparator(String line) {
    boolean isQuoted = false;
    char first = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '"') {
        isQuoted = !isQuoted;
      } else if (!isQuoted && SEPARATORS.indexOf(c) >= 0) {
        if (c == usual) {
          return usual;
        }
        first = first == 0 ? c : first;
      }
    }
    return first;
  }

  /**
   * The fields of one line of any list, split as a list of accounts is.
   *
   * @throws IllegalArgumentException if its quotes are wrong
   */
  public static List<String> fields(String line) {
    return split(line, new AccountCsvParser(false).separator(line)).stream()
        .map(Field::text)
        .toList();
  }

  private static List<Field> split(String line, char separator) {
    List<Field> fields = new ArrayList<>();
    int next = 0;
    while (next <= line.length()) {
      int start = next;
      while (start < line.length()
          && line.charAt(start) != separator
          && isSpace(line.charAt(start))) {
        start++;
      }
      if (start < line.length() && line.charAt(start) == '"') {
        StringBuilder text = new StringBuilder();
        next = quoted(line, start, separator, text);
        fields.add(new Field(text.toString(), true));
      } else {
        int end = line.indexOf(separator, next);
        end = end < 0 ? line.length() : end;
        fields.add(new Field(trimmed(line.substring(next, end)), false));
        next = end + 1;
      }
    }
    return fields;
  }

  /** Reads a quoted field; returns where the next one begins. */
  private static int quoted(String line, int start, char separator, StringBuilder text) {
    for (int i = start + 1; i < line.length(); i++) {
      if (line.charAt(i) != '"') {
        text.append(line.charAt(i));
      } else if (i + 1 < line.length() && line.charAt(i + 1) == '"') {
        text.append('"');
        i++;
      } else {
        int end = line.indexOf(separator, i);
        end = end < 0 ? line.length() : end;
        if (!trimmed(line.substring(i + 1, end)).isEmpty()) {
          throw new IllegalArgumentException("text after the closing quote of a field");
        }
        return end + 1;
      }
    }
    throw new IllegalArgumentException("a double quote is not closed");
  }

  private static String trimmed(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isSpace(text.charAt(start))) {
      start++;
    }
    while (end > start && isSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  /** Also the one that does not break, which comes along when text is copied from a page. */
  private static boolean isSpace(int c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }
}
