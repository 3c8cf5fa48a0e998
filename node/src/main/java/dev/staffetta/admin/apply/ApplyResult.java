package dev.staffetta.admin.apply;

import java.util.List;
import java.util.Optional;

/**
 * The outcome of applying a file.
 *
 * @param changed whether anything was changed, or in a dry run would be
 * @param errors the steps that failed; later phases were not begun
 */
public record ApplyResult(
    boolean changed, boolean dryRun, List<Change> changes, List<Failure> errors) {

  /**
   * One change. It never shows a password or another secret.
   *
   * @param line the line number in the file
   * @param action add, change or remove
   * @param type domain, account, alias or forward
   * @param detail a human-readable description; may be empty
   */
  public record Change(int line, String action, String type, String name, String detail) {
    public boolean removes() {
      return action.equals("remove");
    }
  }

  /** A change that could not be made, and why. */
  public record Failure(Change change, String error) {}

  /** Returns the error message if the changes remove more items than the limit. */
  public static Optional<String> checkRemovals(List<Change> changes, int limit) {
    List<Change> removals = changes.stream().filter(Change::removes).toList();
    if (removals.size() <= limit) {
      return Optional.empty();
    }
    return Optional.of(
        ("the file would remove more than the limit of %d (removals: %d, of accounts: %d); nothing was changed."
                + " Check that the file is complete; a dry run without the limit lists the removals")
            .formatted(
                limit,
                removals.size(),
                removals.stream().filter(change -> change.type().equals("account")).count()));
  }
}
