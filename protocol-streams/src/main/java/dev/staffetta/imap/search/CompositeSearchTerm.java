package dev.staffetta.imap.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * Search keys that combine other keys, flattened into one sequence of steps. A list of thousands
 * that a client nested as {@code OR a OR b OR c …} therefore needs no more stack than a single key.
 *
 * <p>OR is expressed as NOT (NOT a AND NOT b), so there is only one way to combine keys.
 */
final class CompositeSearchTerm implements CompiledSearchTerm {
  private enum Kind {
    /** Asks a simple key: its answer is the last one. */
    ASK,
    /** The last answer's contrary is the last one. */
    NOT,
    /** Begins a group, all of which must hold. */
    BEGIN,
    /** The last answer is one of the group; a no decides it. */
    ONE,
    /** The group's answer is the last one. */
    END
  }

  /** What is to be done; the group is BEGIN's, ONE's and END's. */
  private record Step(Kind kind, CompiledSearchTerm term, int group) {
    Step(Kind kind) {
      this(kind, candidate -> MatchOutcome.UNKNOWN, 0);
    }
  }

  private final List<Step> steps = new ArrayList<>();

  /** Where each group ends. */
  private final List<Integer> ends = new ArrayList<>();

  private int deepest;

  /**
   * @param simple makes the terms of keys that combine nothing
   */
  CompositeSearchTerm(SearchKey key, Function<SearchKey, CompiledSearchTerm> simple) {
    Deque<Object> left = new ArrayDeque<>(List.of(key));
    int depth = 0;
    while (!left.isEmpty()) {
      Object next = left.pop();
      if (next instanceof Step step) {
        depth += step.kind() == Kind.BEGIN ? 1 : 0;
        depth -= step.kind() == Kind.END ? 1 : 0;
        deepest = Math.max(deepest, depth);
        if (step.kind() == Kind.END) {
          ends.set(step.group(), steps.size());
        }
        steps.add(step);
      } else if (next instanceof SearchKey.And and) {
        push(left, group(and.keys(), false));
      } else if (next instanceof SearchKey.Or or) {
        List<Object> neither = group(alternatives(or), true);
        neither.add(new Step(Kind.NOT));
        push(left, neither);
      } else if (next instanceof SearchKey.Not not) {
        push(left, List.of(not.key(), new Step(Kind.NOT)));
      } else {
        steps.add(new Step(Kind.ASK, simple.apply((SearchKey) next), 0));
      }
    }
  }

  private List<Object> group(List<SearchKey> keys, boolean isOfNone) {
    int group = ends.size();
    ends.add(0);
    List<Object> steps = new ArrayList<>();
    steps.add(new Step(Kind.BEGIN));
    for (SearchKey key : keys) {
      steps.add(key);
      if (isOfNone) {
        steps.add(new Step(Kind.NOT));
      }
      steps.add(new Step(Kind.ONE, candidate -> MatchOutcome.UNKNOWN, group));
    }
    steps.add(new Step(Kind.END, candidate -> MatchOutcome.UNKNOWN, group));
    return steps;
  }

  /** All that an OR, and each OR in it, lets choose from, in their order. */
  private static List<SearchKey> alternatives(SearchKey.Or or) {
    List<SearchKey> alternatives = new ArrayList<>();
    Deque<SearchKey> left = new ArrayDeque<>(List.of(or));
    while (!left.isEmpty()) {
      SearchKey next = left.pop();
      if (next instanceof SearchKey.Or inner) {
        left.push(inner.right());
        left.push(inner.left());
      } else {
        alternatives.add(next);
      }
    }
    return alternatives;
  }

  private static void push(Deque<Object> left, List<Object> first) {
    for (int i = first.size() - 1; i >= 0; i--) {
      left.push(first.get(i));
    }
  }

  @Override
  public MatchOutcome evaluate(SearchCandidate candidate) {
    MatchOutcome[] groups = new MatchOutcome[deepest];
    int depth = 0;
    MatchOutcome last = MatchOutcome.YES;
    for (int at = 0; at < steps.size(); at++) {
      Step step = steps.get(at);
      switch (step.kind()) {
        case ASK -> last = step.term().evaluate(candidate);
        case NOT -> last = last.not();
        case BEGIN -> groups[depth++] = MatchOutcome.YES;
        case ONE -> {
          if (last == MatchOutcome.NO) {
            groups[depth - 1] = MatchOutcome.NO;
            // The first no decides, and spares the reading for the others.
            at = ends.get(step.group()) - 1;
          } else if (last == MatchOutcome.UNKNOWN) {
            groups[depth - 1] = MatchOutcome.UNKNOWN;
          }
        }
        case END -> last = groups[--depth];
      }
    }
    return last;
  }
}
