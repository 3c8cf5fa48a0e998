package dev.staffetta.sieve;

import dev.staffetta.config.Unicode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Variables: how they are set, and tested (RFC 5229 4 and 5). */
final class SieveVariableCommands {
  private SieveVariableCommands() {}

  static SieveInstruction set(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(SieveExtension.VARIABLES, "set");
    UnaryOperator<String> modifiers = modifiers(arguments);
    String name = name(arguments);
    SieveString value = arguments.nextText("a value");
    return run ->
        run.variable(name, OctetStrings.of(modifiers.apply(OctetStrings.text(value.expand(run)))));
  }

  /** Takes the modifiers of an assignment, which apply in order of precedence (RFC 5229 4.1). */
  static UnaryOperator<String> modifiers(SieveArguments arguments) throws SieveSyntaxException {
    List<UnaryOperator<String>> steps = new ArrayList<>();
    arguments.oneOf(":lower", ":upper").map(SieveVariableCommands::letters).ifPresent(steps::add);
    arguments
        .oneOf(":lowerfirst", ":upperfirst")
        .map(SieveVariableCommands::first)
        .ifPresent(steps::add);
    arguments.requireExtension(":quoteregex", SieveExtension.REGEX);
    arguments
        .oneOf(":quotewildcard", ":quoteregex")
        .map(SieveVariableCommands::quoted)
        .ifPresent(steps::add);
    if (arguments.flag(":encodeurl", SieveExtension.ENOTIFY)) {
      steps.add(MailtoUri::encode);
    }
    if (arguments.flag(":length")) {
      steps.add(text -> Integer.toString(text.codePointCount(0, text.length())));
    }
    return value -> {
      String text = value;
      for (UnaryOperator<String> step : steps) {
        text = step.apply(text);
      }
      return text;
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
    Optional<String> key = arguments.context().variableKey(name);
    if (key.isEmpty()) {
      throw arguments.syntaxError(
          "cannot set '"
              + OctetStrings.text(name)
              + "': a name may contain only letters, digits and '_'");
    }
    arguments.recordVariable(key.get());
    return key.get();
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
