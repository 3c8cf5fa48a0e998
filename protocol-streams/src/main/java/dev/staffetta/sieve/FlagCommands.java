package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/** The commands and test for message flags (RFC 5232). Flags are kept in variables, as strings. */
final class FlagCommands {
  /** How a command changes the flags of a variable. */
  private interface Change {
    List<String> of(List<String> flags, List<String> named);
  }

  private FlagCommands() {}

  static Instruction set(Arguments arguments) throws SyntaxFault {
    return change(arguments, (flags, named) -> named);
  }

  static Instruction add(Arguments arguments) throws SyntaxFault {
    return change(
        arguments,
        (flags, named) -> {
          List<String> all = new ArrayList<>(flags);
          all.addAll(named);
          return FlagWords.of(all);
        });
  }

  static Instruction remove(Arguments arguments) throws SyntaxFault {
    return change(
        arguments,
        (flags, named) -> {
          TreeSet<String> gone = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
          gone.addAll(named);
          return flags.stream().filter(flag -> !gone.contains(flag)).toList();
        });
  }

  private static Instruction change(Arguments arguments, Change change) throws SyntaxFault {
    arguments.need(Extension.IMAP4FLAGS, "imap4flags");
    String variable = FlagWords.INTERNAL;
    if (arguments.size() > 1) {
      arguments.need(Extension.VARIABLES, "flags in a variable");
      variable = VariableCommands.name(arguments);
    }
    List<Text> named = arguments.nextTexts("flags, as \"\\\\Seen\"");
    String name = variable;
    return run -> {
      List<String> flags = FlagWords.of(List.of(run.variable(name)), run);
      List<String> changed = change.of(flags, FlagWords.of(Text.in(run, named), run));
      run.variable(name, String.join(" ", changed));
    };
  }

  /** RFC 5232 4: each flag of the variables is compared with each that is named. */
  static Condition hasFlag(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.IMAP4FLAGS, "hasflag");
    Matching matching = Matching.of(arguments);
    List<String> variables = new ArrayList<>();
    if (arguments.size() > 1) {
      arguments.need(Extension.VARIABLES, "flags in a variable");
      for (Text name : arguments.nextTexts("the names of variables")) {
        variables.add(arguments.constant(name, "variables").toLowerCase(Locale.ROOT));
      }
    } else {
      variables.add(FlagWords.INTERNAL);
    }
    List<Text> named = arguments.nextTexts("flags, as \"\\\\Seen\"");
    return run -> {
      List<String> flags = new ArrayList<>();
      for (String variable : variables) {
        flags.addAll(FlagWords.of(List.of(run.variable(variable)), run));
      }
      return matching.any(flags, FlagWords.of(Text.in(run, named), run), run);
    };
  }

  /** Takes {@code :flags} of an action that files a mail (RFC 5232 5). */
  static Optional<List<Text>> ofAction(Arguments arguments) throws SyntaxFault {
    arguments.need(":flags", Extension.IMAP4FLAGS);
    List<Text> flags = arguments.texts(":flags");
    return flags.isEmpty() ? Optional.empty() : Optional.of(flags);
  }
}
