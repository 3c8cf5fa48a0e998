package dev.staffetta.sieve;

import dev.staffetta.sieve.SieveCommand.Argument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a command's arguments during compilation: first the tagged ones, in any order (RFC 5228
 * 2.6.2), then the positional ones from left to right, then {@link #end()}. Used within one
 * compilation.
 */
final class SieveArguments {
  private final SieveCommand command;
  private final SieveCompileContext dialect;
  private final List<Argument> left;
  private final List<String> taken = new ArrayList<>();
  private int lastTag = -1;

  SieveArguments(SieveCommand command, SieveCompileContext dialect) {
    this.command = command;
    this.dialect = dialect;
    this.left = new ArrayList<>(command.arguments());
  }

  SieveCompileContext context() {
    return dialect;
  }

  /** A fault of the command itself. */
  SieveSyntaxException syntaxError(String why) {
    return new SieveSyntaxException(command.at(), "'" + command.name() + "' " + why);
  }

  /** Notes that the command is hardly what its writer wants. */
  void warn(String why) {
    dialect.warn(command.at(), why);
  }

  /** Whether a tag stands for itself here. */
  boolean flag(String tag) {
    int place = place(tag);
    if (place >= 0) {
      take(place);
    }
    return place >= 0;
  }

  /** The same for a tag of an extension, which must have been required then. */
  boolean flag(String tag, SieveExtension extension) throws SieveSyntaxException {
    requireExtension(tag, extension);
    return flag(tag);
  }

  /** Which one of these tags is here; two of them are a fault (RFC 5228 2.6). */
  Optional<String> oneOf(String... tags) throws SieveSyntaxException {
    Optional<String> found = Optional.empty();
    for (String tag : tags) {
      int place = place(tag);
      if (place >= 0 && found.isPresent()) {
        throw new SieveSyntaxException(
            left.get(place).at(), "'" + tag + "' and '" + found.get() + "' are mutually exclusive");
      }
      if (place >= 0) {
        take(place);
        found = Optional.of(tag);
      }
    }
    return found;
  }

  /** Lets the reading go on only if a tag is not here, or its extension was required. */
  void requireExtension(String tag, SieveExtension extension) throws SieveSyntaxException {
    int place = place(tag);
    if (place >= 0) {
      dialect.requireExtension(extension, left.get(place).at(), tag);
    }
  }

  /** Notes that the command has a regular expression of that size. */
  void recordRegex(int size) throws SieveSyntaxException {
    dialect.recordRegex(command.at(), size);
  }

  /** Notes that the command sets a variable. */
  void recordVariable(String variable) throws SieveSyntaxException {
    dialect.recordVariable(command.at(), variable);
  }

  /** Lets the reading go on only if an extension was required. */
  void requireExtension(SieveExtension extension, String what) throws SieveSyntaxException {
    dialect.requireExtension(extension, command.at(), what);
  }

  /** The text behind a tag. */
  Optional<SieveString> text(String tag) throws SieveSyntaxException {
    Optional<Argument> value = value(tag);
    return value.isPresent() ? Optional.of(oneText(value.get())) : Optional.empty();
  }

  /** The text behind a tag, which says the same whatever the mail. */
  Optional<String> constant(String tag) throws SieveSyntaxException {
    Optional<SieveString> text = text(tag);
    return text.isPresent() ? Optional.of(constant(text.get(), tag)) : Optional.empty();
  }

  /**
   * A text that says the same whatever the mail.
   *
   * @param what it is
   */
  String constant(SieveString text, String what) throws SieveSyntaxException {
    return text.constant().orElseThrow(() -> syntaxError("does not allow variables in " + what));
  }

  /** The texts behind a tag; none: it is not here. */
  List<SieveString> texts(String tag) throws SieveSyntaxException {
    Optional<Argument> value = value(tag);
    return value.isPresent() ? texts(value.get()) : List.of();
  }

  /** The number behind a tag. */
  Optional<Long> number(String tag) throws SieveSyntaxException {
    Optional<Argument> value = value(tag);
    return value.isPresent() ? Optional.of(number(value.get())) : Optional.empty();
  }

  private Optional<Argument> value(String tag) throws SieveSyntaxException {
    int place = place(tag);
    if (place < 0) {
      return Optional.empty();
    }
    Argument named = take(place);
    if (place == left.size()) {
      throw new SieveSyntaxException(named.at(), "expected a value after '" + tag + "'");
    }
    return Optional.of(left.remove(place));
  }

  private int place(String tag) {
    for (int i = 0; i < left.size(); i++) {
      if (left.get(i) instanceof SieveCommand.Tag written && written.name().equals(tag)) {
        return i;
      }
    }
    return -1;
  }

  private Argument take(int place) {
    SieveCommand.Tag tag = (SieveCommand.Tag) left.remove(place);
    taken.add(tag.name());
    lastTag = Math.max(lastTag, tag.at());
    return tag;
  }

  /** How many arguments without a tag are left. */
  int size() {
    return left.size();
  }

  /**
   * The next argument without a tag, which is one text.
   *
   * @param what it is, with its article, for who forgot it
   */
  SieveString nextText(String what) throws SieveSyntaxException {
    return oneText(next(what));
  }

  /** The next argument without a tag, which is one text or several; see {@link #nextText}. */
  List<SieveString> nextTexts(String what) throws SieveSyntaxException {
    return texts(next(what));
  }

  /** The next argument without a tag, which is a number; see {@link #nextText}. */
  long nextNumber(String what) throws SieveSyntaxException {
    return number(next(what));
  }

  private Argument next(String what) throws SieveSyntaxException {
    if (left.isEmpty()) {
      throw syntaxError("requires " + what);
    }
    Argument next = left.remove(0);
    if (next instanceof SieveCommand.Tag tag) {
      throw wrong(tag);
    }
    if (next.at() < lastTag) {
      throw new SieveSyntaxException(next.at(), "tagged arguments must come before " + what);
    }
    return next;
  }

  /** Nothing more is taken: what is left is wrong. */
  void end() throws SieveSyntaxException {
    if (!left.isEmpty()) {
      Argument next = left.get(0);
      throw next instanceof SieveCommand.Tag tag
          ? wrong(tag)
          : new SieveSyntaxException(
              next.at(), "'" + command.name() + "' does not accept this argument");
    }
  }

  /** The command takes no tests: if it has some, they are wrong. */
  void endTests() throws SieveSyntaxException {
    if (!command.tests().isEmpty()) {
      SieveCommand test = command.tests().get(0);
      throw new SieveSyntaxException(
          test.at(),
          "'"
              + command.name()
              + "' does not accept a test: is a ';' missing before '"
              + test.name()
              + "', or a ':'?");
    }
  }

  private SieveSyntaxException wrong(SieveCommand.Tag tag) {
    return new SieveSyntaxException(
        tag.at(),
        taken.contains(tag.name())
            ? "'" + tag.name() + "' is given twice"
            : "'" + command.name() + "' does not accept '" + tag.name() + "'");
  }

  private SieveString oneText(Argument argument) throws SieveSyntaxException {
    if (argument instanceof SieveCommand.StringList strings && strings.texts().size() == 1) {
      return SieveString.of(strings.texts().get(0), strings.at(), dialect);
    }
    throw new SieveSyntaxException(argument.at(), "expected a single string");
  }

  private List<SieveString> texts(Argument argument) throws SieveSyntaxException {
    if (argument instanceof SieveCommand.StringList strings) {
      List<SieveString> texts = new ArrayList<>(strings.texts().size());
      for (String text : strings.texts()) {
        texts.add(SieveString.of(text, strings.at(), dialect));
      }
      return List.copyOf(texts);
    }
    throw new SieveSyntaxException(argument.at(), "expected a string or a string list");
  }

  private static long number(Argument argument) throws SieveSyntaxException {
    if (argument instanceof SieveCommand.NumberArgument amount) {
      return amount.value();
    }
    throw new SieveSyntaxException(argument.at(), "expected a number, without quotation marks");
  }
}
