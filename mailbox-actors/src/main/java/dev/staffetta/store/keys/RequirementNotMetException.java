package dev.staffetta.store.keys;

/**
 * A batch was not applied because one of its requirements did not hold: the writer's view of the
 * store is out of date. Sending the batch again does not help. Carries no stack trace.
 */
public final class RequirementNotMetException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int requirementIndex;

  public RequirementNotMetException(int requirementIndex, String text) {
    super(text, null, false, false);
    this.requirementIndex = requirementIndex;
  }

  /**
   * The zero-based index of the failed requirement, in the order in which the requirements were
   * added.
   */
  public int requirement() {
    return requirementIndex;
  }
}
