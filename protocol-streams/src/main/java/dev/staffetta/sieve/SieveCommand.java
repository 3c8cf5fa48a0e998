package dev.staffetta.sieve;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The syntax of a command or test (RFC 5228 8.2), not yet interpreted.
 *
 * @param at where in the script it begins
 * @param name lower-case
 * @param tests what stands between arguments and block
 * @param block empty: it ends with a semicolon, or is a test
 */
record SieveCommand(
    int at,
    String name,
    List<Argument> arguments,
    List<SieveCommand> tests,
    Optional<List<SieveCommand>> block) {
  SieveCommand {
    arguments = List.copyOf(arguments);
    tests = List.copyOf(tests);
    block = block.map(List::copyOf);
  }

  /** The names of the commands, tests and tags in it, including its own. */
  Stream<String> words() {
    Stream<String> tags =
        arguments.stream()
            .flatMap(
                argument -> argument instanceof Tag tag ? Stream.of(tag.name()) : Stream.empty());
    Stream<SieveCommand> inner =
        Stream.concat(tests.stream(), block.stream().flatMap(List::stream));
    return Stream.concat(Stream.concat(Stream.of(name), tags), inner.flatMap(SieveCommand::words));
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
  record NumberArgument(int at, long value) implements Argument {}

  /**
   * One text or several; a single one means the same with brackets and without.
   *
   * @param texts as octets, without escapes and stuffed dots
   */
  record StringList(int at, List<String> texts) implements Argument {
    StringList {
      texts = List.copyOf(texts);
    }
  }
}
