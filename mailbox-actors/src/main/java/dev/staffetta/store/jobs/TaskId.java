package dev.staffetta.store.jobs;

import com.google.common.base.Ascii;

/**
 * Names one task of a job.
 *
 * @param job a {@link Job#key}; possibly that of a later release
 * @param name an account's key, a domain, or whatever else the job works on
 */
public record TaskId(String job, String name) {
  /** Makes a task fit a slot of {@link RunningTaskFile}, at three bytes a character. */
  private static final int MAX_NAME_LENGTH = 300;

  public TaskId {
    name = Ascii.truncate(name, MAX_NAME_LENGTH, "");
  }

  TaskId(Job job, String name) {
    this(job.key(), name);
  }

  @Override
  public String toString() {
    return "task " + name + " of job " + job;
  }
}
