package dev.staffetta.sieve;

import java.util.List;
import java.util.Optional;

/**
 * The syntax of a command or test (RFC 5228 8.2), not yet interpreted.
 *
 * @param at where in the script it begins
 * @param name lower-case
 * @param tests what stands between arguments and block
 * @param block empty: it ends with a semicolon, or is a test
 */
record Command(
    int at,
    String name,
    List<Argument> arguments,
    List<Command> tests,
    Optional<List<Command>> block) {
  Command {
    arguments = List.copyOf(arguments);
    tests = List.copyOf(tests);
    block = block.map(List::copyOf);
  }

  /** Whether it, or one that it holds, has this name. */
  boolean names(String wanted) {
    return name.equals(wanted)
        || tests.stream().anyMatch(test -> test.names(wanted))
        || block.stream().flatMap(List::stream).anyMatch(inner -> inner.names(wanted));
  }

  /** An argument. */
  sealed interface Argument {
    /** Where in the script it begins. */
    int at();
  }

  /**
   * Names what follows, or stands for itself.
   *
   * @param name lower-case, with its colon
   */
  record Tag(int at, String name) implements Argument {}

  /** With its quantifier in it. */
  record Amount(int at, long value) implements Argument {}

  /**
   * One text or several; a single one means the same with brackets and without.
   *
   * @param texts as octets, without escapes and stuffed dots
   */
  record Strings(int at, List<String> texts) implements Argument {
    Strings {
      texts = List.copyOf(texts);
    }
  }
}
