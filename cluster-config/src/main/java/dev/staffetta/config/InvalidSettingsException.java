package dev.staffetta.config;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown when a node cannot start with its settings. Lists all problems at once. */
public final class InvalidSettingsException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient List<SettingsProblem> problems;

  InvalidSettingsException(List<SettingsProblem> problems) {
    super(problems.stream().map(SettingsProblem::toString).collect(Collectors.joining("\n")));
    this.problems = List.copyOf(problems);
  }

  /** The problems, at least one, in file order. */
  public List<SettingsProblem> problems() {
    return problems;
  }
}
