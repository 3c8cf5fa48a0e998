package dev.staffetta.sieve;

import dev.staffetta.config.Unicode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Variables: how they are set, and tested (RFC 5229 4 and 5). */
final class VariableCommands {
  private VariableCommands() {}

  static Instruction set(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.VARIABLES, "set");
    // RFC 5229 4.1: those with a higher precedence are carried out first.
    Optional<String> letters = arguments.oneOf(":lower", ":upper");
    Optional<String> first = arguments.oneOf(":lowerfirst", ":upperfirst");
    arguments.need(":quoteregex", Extension.REGEX);
    Optional<String> quoted = arguments.oneOf(":quotewildcard", ":quoteregex");
    boolean isLength = arguments.flag(":length");
    String name = name(arguments);
    Text value = arguments.nextText("a value");
    return run -> {
      String text = Octets.text(value.in(run));
      text = letters.map(VariableCommands::letters).orElse(UnaryOperator.identity()).apply(text);
      text = first.map(VariableCommands::first).orElse(UnaryOperator.identity()).apply(text);
      text = quoted.map(VariableCommands::quoted).orElse(UnaryOperator.identity()).apply(text);
      text = isLength ? Integer.toString(text.codePointCount(0, text.length())) : text;
      run.variable(name, Octets.of(text));
    };
  }

  private static UnaryOperator<String> letters(String modifier) {
    return modifier.equals(":lower") ? Unicode::toLowerCase : Unicode::toUpperCase;
  }

  private static UnaryOperator<String> first(String modifier) {
    return text -> {
      int end = text.isEmpty() ? 0 : text.offsetByCodePoints(0, 1);
      String letter = text.substring(0, end);
      return letters(modifier.replace("first", "")).apply(letter) + text.substring(end);
    };
  }

  /** With a backslash before all that means something in a pattern. */
  private static UnaryOperator<String> quoted(String modifier) {
    String special = modifier.equals(":quoteregex") ? "[\\\\*?+.|^$(){}\\[\\]]" : "[\\\\*?]";
    return text -> text.replaceAll(special, "\\\\$0");
  }

  /** Takes the name of a variable that is set; gives it in lower case. */
  static String name(Arguments arguments) throws SyntaxFault {
    String name = arguments.constant(arguments.nextText("the name of a variable"), "names");
    if (!VariableName.isIdentifier(name)) {
      throw arguments.fault(
          "cannot set '" + Octets.text(name) + "': names are letters, digits and '_'");
    }
    String known = name.toLowerCase(Locale.ROOT);
    arguments.sets(known);
    return known;
  }

  static Condition string(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.VARIABLES, "string");
    Matching matching = Matching.of(arguments);
    List<Text> values = arguments.nextTexts("texts");
    List<Text> keys = matching.keys(arguments);
    return run -> {
      List<String> found = Text.in(run, values);
      if (matching.isCounting()) {
        // RFC 5229 5: an empty text counts for none.
        found = found.stream().filter(text -> !text.isEmpty()).toList();
      }
      return matching.any(found, Text.in(run, keys), run);
    };
  }
}
