package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compiles Sieve tests (RFC 5228 5). Tests that inspect the message have their own classes. */
final class Tests {
  private Tests() {}

  /** The one test that a command, or a {@code not}, must have. */
  static Condition only(Command command, Dialect dialect) throws SyntaxFault {
    if (command.tests().size() != 1) {
      throw new SyntaxFault(command.at(), "'" + command.name() + "' must have one test");
    }
    return of(command.tests().get(0), dialect);
  }

  private static Condition of(Command test, Dialect dialect) throws SyntaxFault {
    Arguments arguments = new Arguments(test, dialect);
    Condition meaning =
        switch (test.name()) {
          case "allof" -> all(several(test, dialect));
          case "anyof" -> any(several(test, dialect));
          case "not" -> not(only(test, dialect));
          default -> {
            arguments.endTests();
            yield plain(test.name(), arguments)
                .orElseThrow(() -> arguments.fault("is no test that this server knows"));
          }
        };
    arguments.end();
    return meaning;
  }

  private static Optional<Condition> plain(String name, Arguments arguments) throws SyntaxFault {
    return switch (name) {
      case "true" -> Optional.of(run -> true);
      case "false" -> Optional.of(run -> false);
      case "size" -> Optional.of(size(arguments));
      case "exists" -> Optional.of(HeaderTests.exists(arguments));
      case "header" -> Optional.of(HeaderTests.header(arguments));
      case "address" -> Optional.of(AddressTests.address(arguments));
      case "envelope" -> Optional.of(AddressTests.envelope(arguments));
      case "date" -> Optional.of(DateTests.date(arguments));
      case "currentdate" -> Optional.of(DateTests.currentDate(arguments));
      case "body" -> Optional.of(BodyTest.of(arguments));
      case "string" -> Optional.of(VariableCommands.string(arguments));
      case "hasflag" -> Optional.of(FlagCommands.hasFlag(arguments));
      case "environment" -> Optional.of(SurroundingsTests.environment(arguments));
      case "mailboxexists" -> Optional.of(SurroundingsTests.mailboxExists(arguments));
      case "specialuse_exists" -> Optional.of(SurroundingsTests.specialUseExists(arguments));
      default -> Optional.empty();
    };
  }

  private static List<Condition> several(Command command, Dialect dialect) throws SyntaxFault {
    if (command.tests().isEmpty()) {
      throw new SyntaxFault(
          command.at(), "'" + command.name() + "' must have tests in '(' and ')', with commas");
    }
    List<Condition> conditions = new ArrayList<>();
    for (Command test : command.tests()) {
      conditions.add(of(test, dialect));
    }
    return List.copyOf(conditions);
  }

  private static Condition all(List<Condition> conditions) {
    return run -> {
      for (Condition condition : conditions) {
        if (!condition.holds(run)) {
          return false;
        }
      }
      return true;
    };
  }

  private static Condition any(List<Condition> conditions) {
    return run -> {
      for (Condition condition : conditions) {
        if (condition.holds(run)) {
          return true;
        }
      }
      return false;
    };
  }

  private static Condition not(Condition condition) {
    return run -> !condition.holds(run);
  }

  /** RFC 5228 5.9. */
  private static Condition size(Arguments arguments) throws SyntaxFault {
    boolean isOver =
        arguments
            .oneOf(":over", ":under")
            .orElseThrow(() -> arguments.fault("must have :over or :under"))
            .equals(":over");
    long limit = arguments.nextNumber("a number of octets");
    return run -> isOver ? run.mail().sizeInBytes() > limit : run.mail().sizeInBytes() < limit;
  }
}
