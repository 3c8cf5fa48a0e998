package dev.staffetta.config;

/**
 * One problem in a settings file.
 *
 * @param place the file and line, or the environment variable, that the value came from
 * @param key the full name of the key; empty if none applies
 * @param explanation what is wrong and what would be right
 */
public record SettingsProblem(String place, String key, String explanation) {
  /** Formats the problem as {@code file:line: key: explanation}. */
  @Override
  public String toString() {
    return place + ": " + (key.isEmpty() ? "" : key + ": ") + explanation;
  }
}
