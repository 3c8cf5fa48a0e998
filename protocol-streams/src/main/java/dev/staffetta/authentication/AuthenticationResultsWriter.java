package dev.staffetta.authentication;

import dev.staffetta.config.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Writes the Authentication-Results field, which records the checks made on a message and the
 * server that made them (RFC 8601 2.2).
 */
public final class AuthenticationResultsWriter {
  /** Where lines are folded (RFC 5322 2.1.1). */
  private static final int FOLD = 78;

  /** A longer text is no value, but an attempt at something. */
  private static final int MAX_VALUE_LENGTH = 600;

  /** RFC 2045 5.1, token. */
  private static final Pattern TOKEN = Pattern.compile("[-!#$%&'*+.^_`{|}~0-9A-Za-z]++");

  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*+");

  private AuthenticationResultsWriter() {}

  /**
   * The whole field, with CRLF, in ASCII.
   *
   * @param server who checked (authserv-id): a domain
   */
  public static String field(String server, List<AuthMethodResult> results) {
    StringBuilder field = new StringBuilder("Authentication-Results: ");
    field.append(value(DomainName.normalize(server)).orElseThrow(() -> noServer(server)));
    if (results.isEmpty()) {
      return field.append("; none\r\n").toString();
    }
    int column = FOLD;
    for (AuthMethodResult result : results) {
      field.append(';');
      column = append(field, FOLD, result.method() + "=" + result.result());
      Optional<String> reason = result.reason().flatMap(AuthenticationResultsWriter::value);
      if (reason.isPresent()) {
        column = append(field, column, "reason=" + reason.get());
      }
      for (AuthMethodResult.Property property : result.properties()) {
        Optional<String> value = value(withoutQuotedLocalPart(property));
        if (value.isPresent()) {
          column = append(field, column, property.name() + "=" + value.get());
        }
      }
    }
    return field.append("\r\n").toString();
  }

  /**
   * A quoted local part can spell out a result, which readers that only split at semicolons would
   * believe. The domain alone is a valid value too (RFC 8601 2.7.2).
   */
  private static String withoutQuotedLocalPart(AuthMethodResult.Property property) {
    String value = property.value();
    return property.name().equals("smtp.mailfrom") && (value.contains("\"") || value.contains(";"))
        ? value.substring(value.lastIndexOf('@') + 1)
        : value;
  }

  private static IllegalArgumentException noServer(String server) {
    return new IllegalArgumentException("'" + server + "' is not a valid authserv-id");
  }

  /** Puts a word behind a space or on a line of its own; returns where the line stands. */
  private static int append(StringBuilder field, int column, String word) {
    boolean isFolded = column + 1 + word.length() > FOLD;
    field.append(isFolded ? "\r\n  " : " ").append(word);
    return (isFolded ? 2 : column + 1) + word.length();
  }

  /** As it can stand in the field; empty: it cannot. */
  private static Optional<String> value(String text) {
    if (TOKEN.matcher(text).matches() && text.length() <= MAX_VALUE_LENGTH) {
      return Optional.of(text);
    }
    return text.isEmpty() || text.length() > MAX_VALUE_LENGTH || !PRINTABLE.matcher(text).matches()
        ? Optional.empty()
        : Optional.of('"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
  }
}
