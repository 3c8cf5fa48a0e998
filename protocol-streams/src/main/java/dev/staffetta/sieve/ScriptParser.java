package dev.staffetta.sieve;

import dev.staffetta.sieve.Command.Argument;
import dev.staffetta.sieve.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses tokens into commands (RFC 5228 8.2). Used within one compilation. */
final class ScriptParser {
  private final Lexer lexer;
  private Token next;

  private ScriptParser(Lexer lexer) throws SyntaxFault {
    this.lexer = lexer;
    this.next = lexer.next();
  }

  /** All commands of a script. */
  static List<Command> parse(String script) throws SyntaxFault {
    ScriptParser parser = new ScriptParser(new Lexer(script));
    List<Command> commands = parser.commands(0);
    if (parser.next.kind() != Kind.END) {
      throw new SyntaxFault(parser.next.at(), parser.next.shown() + " closes nothing");
    }
    return commands;
  }

  private Token take() throws SyntaxFault {
    Token taken = next;
    next = lexer.next();
    return taken;
  }

  private boolean skip(char separator) throws SyntaxFault {
    if (!next.is(separator)) {
      return false;
    }
    take();
    return true;
  }

  /** Up to what closes them. */
  private List<Command> commands(int depth) throws SyntaxFault {
    List<Command> commands = new ArrayList<>();
    while (next.kind() != Kind.END && !next.is('}')) {
      commands.add(command(depth));
    }
    return commands;
  }

  private Command command(int depth) throws SyntaxFault {
    Command start = withArguments("a command", depth);
    if (skip(';')) {
      return start;
    }
    int at = next.at();
    if (!skip('{')) {
      throw new SyntaxFault(
          start.at(),
          "'" + start.name() + "' must end with ';' or a block, not with " + next.shown());
    }
    List<Command> block = commands(deeper(depth, at));
    if (!skip('}')) {
      throw new SyntaxFault(at, "the block is not closed with '}'");
    }
    return new Command(
        start.at(), start.name(), start.arguments(), start.tests(), Optional.of(block));
  }

  private static int deeper(int depth, int at) throws SyntaxFault {
    if (depth == SieveLimits.NESTING) {
      throw new SyntaxFault(
          at, "blocks and tests lie more than " + SieveLimits.NESTING + " deep within others");
    }
    return depth + 1;
  }

  /** A command up to its block or semicolon, which is the form of a test. */
  private Command withArguments(String what, int depth) throws SyntaxFault {
    if (next.kind() != Kind.IDENTIFIER) {
      throw new SyntaxFault(next.at(), what + " must stand here, not " + next.shown());
    }
    Token name = take();
    List<Argument> arguments = arguments(name.text());
    List<Command> tests = new ArrayList<>();
    if (next.kind() == Kind.IDENTIFIER) {
      tests.add(withArguments("a test", deeper(depth, next.at())));
    } else if (next.is('(')) {
      int inner = deeper(depth, take().at());
      do {
        tests.add(withArguments("a test", inner));
      } while (skip(','));
      if (!skip(')')) {
        throw new SyntaxFault(next.at(), "',' or ')' must follow a test, not " + next.shown());
      }
    }
    return new Command(name.at(), name.text(), arguments, tests, Optional.empty());
  }

  private List<Argument> arguments(String command) throws SyntaxFault {
    List<Argument> arguments = new ArrayList<>();
    while (true) {
      int at = next.at();
      if (next.kind() == Kind.TAG) {
        arguments.add(new Command.Tag(at, take().text()));
      } else if (next.kind() == Kind.NUMBER) {
        arguments.add(new Command.Amount(at, take().number()));
      } else if (next.kind() == Kind.STRING) {
        arguments.add(new Command.Strings(at, List.of(take().text())));
      } else if (skip('[')) {
        arguments.add(list(at));
      } else {
        return arguments;
      }
      if (arguments.size() > SieveLimits.ARGUMENTS) {
        throw new SyntaxFault(at, "'" + command + "' has too many arguments");
      }
    }
  }

  private Argument list(int at) throws SyntaxFault {
    List<String> texts = new ArrayList<>();
    do {
      if (next.kind() != Kind.STRING) {
        throw new SyntaxFault(next.at(), "a list holds texts, not " + next.shown());
      }
      texts.add(take().text());
    } while (skip(','));
    if (!skip(']')) {
      throw new SyntaxFault(next.at(), "',' or ']' must follow a text, not " + next.shown());
    }
    return new Command.Strings(at, texts);
  }
}
