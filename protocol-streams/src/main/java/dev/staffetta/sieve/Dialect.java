package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The compile-time state of a script: its required extensions, the variables it sets, and warnings.
 * Filled from top to bottom during compilation, by one thread.
 */
final class Dialect {
  private final Set<Extension> required = EnumSet.noneOf(Extension.class);
  private final Set<String> variables = new HashSet<>();
  private final List<SyntaxFault> warnings = new ArrayList<>();

  /** The size of all regular expressions. */
  private int expressions;

  /** Carries out a {@code require} (RFC 5228 3.2). */
  void require(Command command) throws SyntaxFault {
    // What is required has no influence on how these texts are read (RFC 5229 1).
    Arguments arguments = new Arguments(command, new Dialect());
    for (Text capability : arguments.nextTexts("the names of extensions")) {
      require(command.at(), arguments.constant(capability, "extensions"));
    }
    arguments.end();
    arguments.endTests();
  }

  private void require(int at, String capability) throws SyntaxFault {
    if (Extension.isAlwaysThere(capability)) {
      return;
    }
    Extension extension =
        Extension.named(capability)
            .orElseThrow(
                () ->
                    new SyntaxFault(
                        at, "this server has no extension '" + Octets.text(capability) + "'"));
    required.add(extension);
    if (extension == Extension.VACATION_SECONDS) {
      // RFC 6131 2: who requires it need not require the other.
      required.add(Extension.VACATION);
    }
  }

  boolean has(Extension extension) {
    return required.contains(extension);
  }

  /** Lets the reading go on only if an extension was required. */
  void need(Extension extension, int at, String what) throws SyntaxFault {
    if (!has(extension)) {
      throw new SyntaxFault(
          at,
          "'" + what + "' needs 'require \"" + extension.capability() + "\";' at the beginning");
    }
  }

  /** Notes that a variable is set, by its name in lower case. */
  void sets(int at, String variable) throws SyntaxFault {
    variables.add(variable);
    if (variables.size() > SieveLimits.VARIABLES) {
      throw new SyntaxFault(at, "the script has more than " + SieveLimits.VARIABLES + " variables");
    }
  }

  /** Notes that there is a regular expression of that size. */
  void hasExpression(int at, int size) throws SyntaxFault {
    expressions += size;
    if (expressions > SieveLimits.EXPRESSIONS) {
      throw new SyntaxFault(at, "the script has too many regular expressions, or too large ones");
    }
  }

  /** Notes what is allowed, but hardly what its writer wants. */
  void warn(int at, String why) {
    warnings.add(new SyntaxFault(at, why));
  }

  List<SyntaxFault> warnings() {
    return List.copyOf(warnings);
  }
}
