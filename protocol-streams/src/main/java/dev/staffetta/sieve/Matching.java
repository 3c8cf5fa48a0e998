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
final class Matching {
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
  private final Collation collation;

  /** Whether what wildcards stand for can be asked afterwards. */
  private final boolean isRemembered;

  private Matching(Type type, Relation relation, Collation collation, boolean isRemembered) {
    this.type = type;
    this.relation = relation;
    this.collation = collation;
    this.isRemembered = isRemembered;
  }

  /** Takes a test's match type and comparator from its arguments. */
  static Matching of(Arguments arguments) throws SyntaxFault {
    Collation collation = collation(arguments);
    arguments.need(":regex", Extension.REGEX);
    Optional<String> plain = arguments.oneOf(":is", ":contains", ":matches", ":regex");
    Optional<Relation> value = relation(":value", arguments);
    Optional<Relation> count = relation(":count", arguments);
    if ((plain.isPresent() && (value.isPresent() || count.isPresent()))
        || (value.isPresent() && count.isPresent())) {
      throw arguments.fault("has two match types, which exclude each other");
    }
    Type type =
        switch (plain.orElse(":is")) {
          case ":contains" -> Type.CONTAINS;
          case ":matches" -> Type.MATCHES;
          case ":regex" -> Type.REGEX;
          default -> value.isPresent() ? Type.VALUE : count.isPresent() ? Type.COUNT : Type.IS;
        };
    if (!collation.findsParts() && plain.filter(tag -> !tag.equals(":is")).isPresent()) {
      throw arguments.fault(
          "cannot use " + plain.orElseThrow() + " with the comparator " + collation.comparator());
    }
    return new Matching(
        type,
        value.or(() -> count).orElse(Relation.EQ),
        collation,
        arguments.dialect().has(Extension.VARIABLES));
  }

  private static Collation collation(Arguments arguments) throws SyntaxFault {
    Optional<String> name = arguments.constant(":comparator");
    if (name.isEmpty()) {
      return Collation.ASCII_CASEMAP;
    }
    Collation collation =
        Collation.named(name.get())
            .orElseThrow(
                () ->
                    arguments.fault(
                        "names a comparator that this server does not have: "
                            + Octets.text(name.get())));
    if (collation.extension().isPresent()) {
      arguments.need(collation.extension().get(), collation.comparator());
    }
    return collation;
  }

  private static Optional<Relation> relation(String tag, Arguments arguments) throws SyntaxFault {
    arguments.need(tag, Extension.RELATIONAL);
    Optional<String> name = arguments.constant(tag);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Optional<Relation> relation =
        Arrays.stream(Relation.values())
            .filter(r -> r.name().equalsIgnoreCase(name.get()))
            .findFirst();
    if (relation.isEmpty()) {
      throw arguments.fault("takes gt, ge, lt, le, eq or ne behind " + tag);
    }
    return relation;
  }

  /** Takes what is looked for, which must fit the match type. */
  List<Text> keys(Arguments arguments) throws SyntaxFault {
    List<Text> keys = arguments.nextTexts("what to look for");
    if (type == Type.REGEX) {
      for (Text key : keys) {
        Optional<String> expression = key.constant();
        if (expression.isPresent()) {
          check(expression.get(), arguments);
        }
      }
    }
    return keys;
  }

  private void check(String expression, Arguments arguments) throws SyntaxFault {
    arguments.hasExpression(RegularExpression.size(expression));
    try {
      RegularExpression.of(expression, collation);
    } catch (PatternSyntaxException e) {
      throw arguments.fault("cannot use '" + Octets.text(expression) + "': " + e.getDescription());
    }
  }

  /** The same, but what wildcards stand for is not remembered. */
  Matching forgetful() {
    return new Matching(type, relation, collation, false);
  }

  /** Whether only their number is looked at, not the values. */
  boolean isCounting() {
    return type == Type.COUNT;
  }

  /** Whether one of the values matches one of the keys. */
  boolean any(List<String> values, List<String> keys, Run run) throws RunFault {
    List<String> compared = type == Type.COUNT ? List.of(Integer.toString(values.size())) : values;
    List<Folded> folded = new ArrayList<>(compared.size());
    for (String value : compared) {
      run.look(value.length() + 1);
      folded.add(collation.fold(value));
    }
    for (String key : keys) {
      run.look(key.length() + 1);
      if (anyMatches(compared, folded, key, run)) {
        return true;
      }
    }
    return false;
  }

  private boolean anyMatches(List<String> values, List<Folded> folded, String key, Run run)
      throws RunFault {
    return switch (type) {
      case IS, VALUE, COUNT -> anyCompares(folded, collation.fold(key), run);
      case CONTAINS -> anyFits(values, folded, Wildcards.around(key, collation), run).isPresent();
      case MATCHES -> remembered(anyFits(values, folded, Wildcards.of(key, collation), run), run);
      case REGEX -> {
        RegularExpression expression = RegularExpression.of(key, collation, run);
        for (String value : values) {
          if (remembered(expression.match(value, run), run)) {
            yield true;
          }
        }
        yield false;
      }
    };
  }

  private boolean anyCompares(List<Folded> values, Folded wanted, Run run) throws RunFault {
    for (Folded value : values) {
      run.look(1);
      if (relation.holds(collation.compare(value, wanted))) {
        return true;
      }
    }
    return false;
  }

  private static Optional<List<String>> anyFits(
      List<String> values, List<Folded> folded, Wildcards pattern, Run run) throws RunFault {
    for (int i = 0; i < values.size(); i++) {
      Optional<List<String>> found = pattern.match(values.get(i), folded.get(i), run);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Keeps what a pattern has found for who asks; whether it has found anything. */
  private boolean remembered(Optional<List<String>> found, Run run) {
    if (isRemembered) {
      found.ifPresent(run::remember);
    }
    return found.isPresent();
  }
}
