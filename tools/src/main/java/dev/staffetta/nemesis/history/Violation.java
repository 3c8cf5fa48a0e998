package dev.staffetta.nemesis.history;

import java.util.List;

/**
 * A violated guarantee.
 *
 * @param promise the guarantee's name
 * @param what a description of the violation
 * @param involved the related operations
 */
public record Violation(String promise, String what, List<Operation> involved) {
  public Violation {
    involved = List.copyOf(involved);
  }

  /** Whether the violation may be transient, because an interrupted move completes later. */
  public boolean maySettle() {
    return promise.equals(CountChecks.MOVES);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(promise).append(": ").append(what);
    involved.forEach(operation -> text.append("\n    ").append(operation));
    return text.toString();
  }
}
