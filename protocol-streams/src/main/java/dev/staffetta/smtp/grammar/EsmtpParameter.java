package dev.staffetta.smtp.grammar;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A parameter of MAIL or RCPT (RFC 5321 4.1.2, esmtp-param).
 *
 * @param keyword upper-case
 * @param value empty when there is none
 */
record EsmtpParameter(String keyword, boolean hasValue, String value) {

  /**
   * Parses the parameters from the end of a path to the end of the line; a repeated keyword is an
   * error.
   */
  static List<EsmtpParameter> parseAll(CommandLineCursor text) throws SmtpSyntaxException {
    List<EsmtpParameter> all = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    while (!text.atEnd()) {
      if (text.takeWhile(c -> c == ' ').isEmpty()) {
        throw syntaxError(
            "parameters must be separated from the address and each other by a space");
      }
      String keyword = text.takeWhile(c -> c > ' ' && c != '=').toUpperCase(Locale.ROOT);
      boolean hasValue = text.skip('=');
      String value = text.takeWhile(c -> c > ' ');
      if (!seen.add(keyword)) {
        throw syntaxError("a parameter was given twice");
      }
      all.add(new EsmtpParameter(keyword, hasValue, value));
    }
    return all;
  }

  void requireNoValue() throws SmtpSyntaxException {
    if (hasValue) {
      throw syntaxError(keyword + " does not accept a value");
    }
  }

  static SmtpSyntaxException notRecognized() {
    return new SmtpSyntaxException(555, "5.5.4", "parameter not recognized");
  }

  static SmtpSyntaxException syntaxError(String text) {
    return new SmtpSyntaxException(501, "5.5.4", text);
  }
}
