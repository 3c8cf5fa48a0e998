package dev.staffetta.admin.apply;

import java.util.List;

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
}
