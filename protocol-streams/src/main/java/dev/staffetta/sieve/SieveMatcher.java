package dev.staffetta.sieve;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The match type (RFC 5228 2.7.1, RFC 5231) and comparator with which a test compares values
 * against keys. Immutable.
 */
final class SieveMatcher {
  private enum Type {
    IS,
    CONTAINS,
    MATCHES,
    REGEX,
    VALUE,
    COUNT
  }

  /** RFC 5231 4. */
  private enum Relation {
    GT,
    GE,
    LT,
    LE,
    EQ,
    NE;

    boolean holds(int order) {
      return switch (this) {
        case GT -> order > 0;
        case GE -> order >= 0;
        case LT -> order < 0;
        case LE -> order <= 0;
        case EQ -> order == 0;
        case NE -> order != 0;
      };
    }
  }

  private final Type type;
  private final Relation relation;
  private final SieveComparator collation;

  /** Whether what wildcards stand for can be asked afterwards. */
  private final boolean isRemembered;

  private SieveMatcher(
      Type type, Relation relation, SieveComparator collation, boolean isRemembered) {
    this.type = type;
    this.relation = relation;
    this.collation = collation;
    this.isRemembered = isRemembered;
  }

  /** Takes a test's match type and comparator from its arguments. */
  static SieveMatcher of(SieveArguments arguments) throws SieveSyntaxException {
    SieveComparator collation = collation(arguments);
    arguments.requireExtension(":regex", SieveExtension.REGEX);
    Optional<String> plain = arguments.oneOf(":is", ":contains", ":matches", ":regex");
    Optional<Relation> value = relation(":value", arguments);
    Optional<Relation> count = relation(":count", arguments);
    if ((plain.isPresent() && (value.isPresent() || count.isPresent()))
        || (value.isPresent() && count.isPresent())) {
      throw arguments.syntaxError("accepts only one match type");
    }
    Type type =
        switch (plain.orElse(":is")) {
          case ":contains" -> Type.CONTAINS;
          case ":matches" -> Type.MATCHES;
          case ":regex" -> Type.REGEX;
          default -> value.isPresent() ? Type.VALUE : count.isPresent() ? Type.COUNT : Type.IS;
        };
    if (!collation.supportsSubstring() && plain.filter(tag -> !tag.equals(":is")).isPresent()) {
      throw arguments.syntaxError(
          "cannot use " + plain.orElseThrow() + " with the comparator " + collation.comparator());
    }
    return new SieveMatcher(
        type,
        value.or(() -> count).orElse(Relation.EQ),
        collation,
        arguments.context().has(SieveExtension.VARIABLES));
  }

  private static SieveComparator collation(SieveArguments arguments) throws SieveSyntaxException {
    Optional<String> name = arguments.constant(":comparator");
    if (name.isEmpty()) {
      return SieveComparator.ASCII_CASEMAP;
    }
    SieveComparator collation =
        SieveComparator.named(name.get())
            .orElseThrow(
                () ->
                    arguments.syntaxError(
                        "uses an unsupported comparator: " + OctetStrings.text(name.get())));
    if (collation.extension().isPresent()) {
      arguments.requireExtension(collation.extension().get(), collation.comparator());
    }
    return collation;
  }

  private static Optional<Relation> relation(String tag, SieveArguments arguments)
      throws SieveSyntaxException {
    arguments.requireExtension(tag, SieveExtension.RELATIONAL);
    Optional<String> name = arguments.constant(tag);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Optional<Relation> relation =
        Arrays.stream(Relation.values())
            .filter(r -> r.name().equalsIgnoreCase(name.get()))
            .findFirst();
    if (relation.isEmpty()) {
      throw arguments.syntaxError("requires gt, ge, lt, le, eq or ne after " + tag);
    }
    return relation;
  }

  /** Takes what is looked for, which must fit the match type. */
  List<SieveString> keys(SieveArguments arguments) throws SieveSyntaxException {
    List<SieveString> keys = arguments.nextTexts("a key list to match");
    if (type == Type.REGEX) {
      for (SieveString key : keys) {
        Optional<String> expression = key.constant();
        if (expression.isPresent()) {
          check(expression.get(), arguments);
        }
      }
    }
    return keys;
  }

  private void check(String expression, SieveArguments arguments) throws SieveSyntaxException {
    try {
      arguments.recordRegex(SieveRegex.of(expression, collation).size());
    } catch (PatternSyntaxException e) {
      throw arguments.syntaxError(
          "cannot use '" + OctetStrings.text(expression) + "': " + e.getDescription());
    }
  }

  /** The same, but what wildcards stand for is not remembered. */
  SieveMatcher withoutCaptures() {
    return new SieveMatcher(type, relation, collation, false);
  }

  /** Whether only their number is looked at, not the values. */
  boolean isCounting() {
    return type == Type.COUNT;
  }

  /** Whether one of the values matches one of the keys. */
  boolean matchesAny(List<String> values, List<String> keys, SieveExecution run)
      throws SieveRuntimeException {
    List<String> compared = type == Type.COUNT ? List.of(Integer.toString(values.size())) : values;
    List<CaseFoldedText> folded = new ArrayList<>(compared.size());
    for (String value : compared) {
      folded.add(run.matchCache().fold(value, collation, run));
    }
    for (String key : keys) {
      run.chargeOctets(key.length() + 1);
      if (anyMatches(compared, folded, key, run)) {
        return true;
      }
    }
    return false;
  }

  private boolean anyMatches(
      List<String> values, List<CaseFoldedText> folded, String key, SieveExecution run)
      throws SieveRuntimeException {
    return switch (type) {
      case IS, VALUE, COUNT -> anyCompares(folded, collation.fold(key), run);
      case CONTAINS ->
          anyFits(values, folded, WildcardPattern.containing(key, collation), run).isPresent();
      case MATCHES ->
          remembered(anyFits(values, folded, WildcardPattern.of(key, collation), run), run);
      case REGEX -> {
        SieveRegex expression = SieveRegex.of(key, collation, run);
        for (String value : values) {
          if (remembered(expression.match(value, isRemembered, run), run)) {
            yield true;
          }
        }
        yield false;
      }
    };
  }

  private boolean anyCompares(
      List<CaseFoldedText> values, CaseFoldedText wanted, SieveExecution run)
      throws SieveRuntimeException {
    for (CaseFoldedText value : values) {
      run.chargeOctets(1);
      if (relation.holds(collation.compare(value, wanted))) {
        return true;
      }
    }
    return false;
  }

  private static Optional<List<String>> anyFits(
      List<String> values, List<CaseFoldedText> folded, WildcardPattern pattern, SieveExecution run)
      throws SieveRuntimeException {
    for (int i = 0; i < values.size(); i++) {
      Optional<List<String>> found = pattern.match(values.get(i), folded.get(i), run);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Keeps what a pattern has found for who asks; whether it has found anything. */
  private boolean remembered(Optional<List<String>> found, SieveExecution run) {
    if (isRemembered) {
      found.ifPresent(run::setMatchVariables);
    }
    return found.isPresent();
  }
}
