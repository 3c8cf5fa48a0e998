package dev.staffetta.sieve;

import dev.staffetta.config.Unicode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Variables: how they are set, and tested (RFC 5229 4 and 5). */
final class SieveVariableCommands {
  private SieveVariableCommands() {}

  static SieveInstruction set(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(SieveExtension.VARIABLES, "set");
    // RFC 5229 4.1: those with a higher precedence are carried out first.
    Optional<String> letters = arguments.oneOf(":lower", ":upper");
    Optional<String> first = arguments.oneOf(":lowerfirst", ":upperfirst");
    arguments.requireExtension(":quoteregex", SieveExtension.REGEX);
    Optional<String> quoted = arguments.oneOf(":quotewildcard", ":quoteregex");
    boolean isLength = arguments.flag(":length");
    String name = name(arguments);
    SieveString value = arguments.nextText("a value");
    return run -> {
      String text = OctetStrings.text(value.expand(run));
      text =
          letters.map(SieveVariableCommands::letters).orElse(UnaryOperator.identity()).apply(text);
      text = first.map(SieveVariableCommands::first).orElse(UnaryOperator.identity()).apply(text);
      text = quoted.map(SieveVariableCommands::quoted).orElse(UnaryOperator.identity()).apply(text);
      text = isLength ? Integer.toString(text.codePointCount(0, text.length())) : text;
      run.variable(name, OctetStrings.of(text));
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
  static String name(SieveArguments arguments) throws SieveSyntaxException {
    String name = arguments.constant(arguments.nextText("a variable name"), "names");
    if (!SieveVariableNames.isIdentifier(name)) {
      throw arguments.syntaxError(
          "cannot set '"
              + OctetStrings.text(name)
              + "': a name may contain only letters, digits and '_'");
    }
    String known = name.toLowerCase(Locale.ROOT);
    arguments.recordVariable(known);
    return known;
  }

  static SieveCondition string(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(SieveExtension.VARIABLES, "string");
    SieveMatcher matching = SieveMatcher.of(arguments);
    List<SieveString> values = arguments.nextTexts("texts");
    List<SieveString> keys = matching.keys(arguments);
    return run -> {
      List<String> found = SieveString.expand(run, values);
      if (matching.isCounting()) {
        // RFC 5229 5: an empty text counts for none.
        found = found.stream().filter(text -> !text.isEmpty()).toList();
      }
      return matching.matchesAny(found, SieveString.expand(run, keys), run);
    };
  }
}
