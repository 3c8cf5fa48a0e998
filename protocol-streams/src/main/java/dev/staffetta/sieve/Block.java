package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A compiled sequence of commands, including control commands (RFC 5228 3). Immutable.
 *
 * @param instructions in order
 */
record Block(List<Instruction> instructions) implements Instruction {
  Block {
    instructions = List.copyOf(instructions);
  }

  /** One way of an {@code if} (RFC 5228 3.1). */
  private record Branch(Condition condition, Block block) {}

  /** What commands mean. */
  static Block of(List<Command> commands, Dialect dialect) throws SyntaxFault {
    List<Instruction> instructions = new ArrayList<>();
    int next = 0;
    while (next < commands.size()) {
      Command command = commands.get(next++);
      if (command.name().equals("if")) {
        List<Branch> branches = new ArrayList<>();
        branches.add(branch(command, dialect));
        while (next < commands.size() && commands.get(next).name().equals("elsif")) {
          branches.add(branch(commands.get(next++), dialect));
        }
        if (next < commands.size() && commands.get(next).name().equals("else")) {
          branches.add(otherwise(commands.get(next++), dialect));
        }
        instructions.add(choice(branches));
      } else {
        instructions.add(instruction(command, dialect));
        if (command.name().equals("stop") && next < commands.size()) {
          dialect.warn(commands.get(next).at(), "this is never run, for 'stop' stands before it");
        }
      }
    }
    return new Block(instructions);
  }

  private static Branch branch(Command command, Dialect dialect) throws SyntaxFault {
    Arguments arguments = new Arguments(command, dialect);
    arguments.end();
    Condition condition = Tests.only(command, dialect);
    return new Branch(condition, of(block(command), dialect));
  }

  private static Branch otherwise(Command command, Dialect dialect) throws SyntaxFault {
    Arguments arguments = new Arguments(command, dialect);
    arguments.end();
    if (!command.tests().isEmpty()) {
      throw new SyntaxFault(
          command.tests().get(0).at(), "'else' takes no test; 'else if' is written 'elsif'");
    }
    return new Branch(run -> true, of(block(command), dialect));
  }

  private static List<Command> block(Command command) throws SyntaxFault {
    return command
        .block()
        .orElseThrow(
            () ->
                new SyntaxFault(
                    command.at(), "'" + command.name() + "' lacks its commands in '{' and '}'"));
  }

  private static Instruction choice(List<Branch> branches) {
    return run -> {
      for (Branch branch : branches) {
        if (branch.condition().holds(run)) {
          branch.block().run(run);
          return;
        }
      }
    };
  }

  private static Instruction instruction(Command command, Dialect dialect) throws SyntaxFault {
    Arguments arguments = new Arguments(command, dialect);
    Optional<Instruction> meaning =
        switch (command.name()) {
          case "elsif", "else" -> throw arguments.fault("must follow the block of an 'if'");
          case "require" ->
              throw arguments.fault("must stand at the beginning, before all other commands");
          case "stop" -> Optional.of(Run::stop);
          default -> Actions.of(command.name(), arguments);
        };
    if (meaning.isEmpty()) {
      throw arguments.fault("is no command that this server knows");
    }
    arguments.end();
    arguments.endTests();
    if (command.block().isPresent()) {
      throw arguments.fault("takes no commands in '{' and '}'");
    }
    return meaning.get();
  }

  @Override
  public void run(Run run) throws RunFault {
    for (Instruction instruction : instructions) {
      if (run.isStopped()) {
        return;
      }
      run.look(1);
      instruction.run(run);
    }
  }
}
