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
final class SieveCompileContext {
  private final Set<SieveExtension> required = EnumSet.noneOf(SieveExtension.class);
  private final Set<String> variables = new HashSet<>();
  private final List<SieveSyntaxException> warnings = new ArrayList<>();

  /** The size of all regular expressions. */
  private int expressions;

  /** Carries out a {@code require} (RFC 5228 3.2). */
  void require(SieveCommand command) throws SieveSyntaxException {
    // What is required has no influence on how these texts are read (RFC 5229 1).
    SieveArguments arguments = new SieveArguments(command, new SieveCompileContext());
    for (SieveString capability : arguments.nextTexts("extension names")) {
      require(command.at(), arguments.constant(capability, "extensions"));
    }
    arguments.end();
    arguments.endTests();
  }

  private void require(int at, String capability) throws SieveSyntaxException {
    if (SieveExtension.isBuiltIn(capability)) {
      return;
    }
    SieveExtension extension =
        SieveExtension.named(capability)
            .orElseThrow(
                () ->
                    new SieveSyntaxException(
                        at, "unsupported extension '" + OctetStrings.text(capability) + "'"));
    required.add(extension);
    if (extension == SieveExtension.VACATION_SECONDS) {
      // RFC 6131 2: who requires it need not require the other.
      required.add(SieveExtension.VACATION);
    }
  }

  boolean has(SieveExtension extension) {
    return required.contains(extension);
  }

  /** Lets the reading go on only if an extension was required. */
  void requireExtension(SieveExtension extension, int at, String what) throws SieveSyntaxException {
    if (!has(extension)) {
      throw new SieveSyntaxException(
          at,
          "'" + what + "' needs 'require \"" + extension.capability() + "\";' at the beginning");
    }
  }

  /** Notes that a variable is set, by its name in lower case. */
  void recordVariable(int at, String variable) throws SieveSyntaxException {
    variables.add(variable);
    if (variables.size() > SieveLimits.MAX_VARIABLES) {
      throw new SieveSyntaxException(
          at, "the script has more than " + SieveLimits.MAX_VARIABLES + " variables");
    }
  }

  /** Notes that there is a regular expression of that size. */
  void recordRegex(int at, int size) throws SieveSyntaxException {
    expressions += size;
    if (expressions > SieveLimits.MAX_TOTAL_REGEX_SIZE) {
      throw new SieveSyntaxException(
          at, "the script has too many regular expressions, or too large ones");
    }
  }

  /** Notes what is allowed, but hardly what its writer wants. */
  void warn(int at, String why) {
    warnings.add(new SieveSyntaxException(at, why));
  }

  List<SieveSyntaxException> warnings() {
    return List.copyOf(warnings);
  }
}
