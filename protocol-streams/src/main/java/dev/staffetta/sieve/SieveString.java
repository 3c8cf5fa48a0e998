package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A string in a script, which may reference variables (RFC 5229 3). Immutable; its value is octets.
 */
final class SieveString {
  /** A stretch of it. */
  private sealed interface Segment {}

  private record Constant(String text) implements Segment {}

  /** The value of a variable by its name in lower case. */
  private record Variable(String name) implements Segment {}

  /** What a wildcard of the last match stood for, from 1; 0: all of it. */
  private record MatchVariable(int wildcard) implements Segment {}

  private final List<Segment> pieces;

  private SieveString(List<Segment> pieces) {
    this.pieces = List.copyOf(pieces);
  }

  /**
   * A text as the script's dialect understands it.
   *
   * @param at where it stands
   */
  static SieveString of(String written, int at, SieveCompileContext dialect)
      throws SieveSyntaxException {
    String text =
        dialect.has(SieveExtension.ENCODED_CHARACTER)
            ? EncodedCharacterDecoder.decode(written, at)
            : written;
    return dialect.has(SieveExtension.VARIABLES)
        ? new SieveString(withVariables(text, at, dialect))
        : new SieveString(List.of(new Constant(text)));
  }

  /** What has the form of a reference and is none stays as it is. */
  private static List<Segment> withVariables(String text, int at, SieveCompileContext dialect)
      throws SieveSyntaxException {
    List<Segment> pieces = new ArrayList<>();
    int rest = 0;
    int start = text.indexOf("${");
    while (start >= 0) {
      int end = endOfName(text, start + 2);
      if (end > start + 2 && text.startsWith("}", end)) {
        if (start > rest) {
          pieces.add(new Constant(text.substring(rest, start)));
        }
        pieces.add(reference(text.substring(start + 2, end), at, dialect));
        rest = end + 1;
      }
      start = text.indexOf("${", Math.max(end, start + 2));
    }
    if (rest < text.length()) {
      pieces.add(new Constant(text.substring(rest)));
    }
    return pieces;
  }

  private static int endOfName(String text, int from) {
    int end = from;
    while (end < text.length() && isInName(text.charAt(end))) {
      end++;
    }
    return end;
  }

  private static boolean isInName(char c) {
    return SieveVariableNames.isWord(c) || c == '.';
  }

  private static Segment reference(String name, int at, SieveCompileContext dialect)
      throws SieveSyntaxException {
    if (SieveVariableNames.isNumber(name)) {
      String digits = name.replaceFirst("^0+(?=.)", "");
      // No pattern has more wildcards than a script has octets.
      return new MatchVariable(digits.length() > 8 ? Integer.MAX_VALUE : Integer.parseInt(digits));
    }
    Optional<String> key = dialect.variableKey(name);
    if (key.isPresent()) {
      return new Variable(key.get());
    }
    if (SieveVariableNames.hasNamespace(name)) {
      // RFC 5229 3: namespaces belong to extensions, which must have been required.
      throw new SieveSyntaxException(at, "unsupported variable namespace in '${" + name + "}'");
    }
    return new Constant("${" + name + "}");
  }

  /** What it is whatever the mail; empty: that depends. */
  Optional<String> constant() {
    StringBuilder text = new StringBuilder();
    for (Segment piece : pieces) {
      if (!(piece instanceof Constant constant)) {
        return Optional.empty();
      }
      text.append(constant.text());
    }
    return Optional.of(text.toString());
  }

  /** What it is now. */
  String expand(SieveExecution run) throws SieveRuntimeException {
    if (pieces.size() == 1 && pieces.get(0) instanceof Constant constant) {
      return constant.text();
    }
    StringBuilder text = new StringBuilder();
    for (Segment piece : pieces) {
      String value;
      if (piece instanceof Constant constant) {
        value = constant.text();
      } else if (piece instanceof Variable variable) {
        value = run.variable(variable.name());
      } else {
        value = run.matched(((MatchVariable) piece).wildcard());
      }
      run.chargeOctets(value.length());
      text.append(value);
      if (text.length() > SieveLimits.MAX_STRING_OCTETS) {
        throw new SieveRuntimeException(
            "after variable expansion, a string is longer than "
                + SieveLimits.MAX_STRING_OCTETS
                + " octets");
      }
    }
    return text.toString();
  }

  /** The value of an optional argument, decoded from UTF-8. */
  static Optional<String> text(SieveExecution run, Optional<SieveString> argument)
      throws SieveRuntimeException {
    return argument.isPresent()
        ? Optional.of(OctetStrings.text(argument.get().expand(run)))
        : Optional.empty();
  }

  /** What several are now. */
  static List<String> expand(SieveExecution run, List<SieveString> texts)
      throws SieveRuntimeException {
    List<String> values = new ArrayList<>(texts.size());
    int length = 0;
    for (SieveString text : texts) {
      String value = text.expand(run);
      length += value.length();
      if (length > SieveLimits.LIST) {
        throw new SieveRuntimeException(
            "after variable expansion, a list is longer than " + SieveLimits.LIST + " octets");
      }
      values.add(value);
    }
    return values;
  }
}
