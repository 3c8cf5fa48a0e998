package dev.staffetta.load;

import java.time.Duration;

/** What clients do with a mail server, again and again. */
interface Workload {
  /** Brings the server to where it can begin; not measured. */
  default void prepare(ComparedServer server) throws Exception {}

  /** Goes on for about so long, and to the end of what it began. */
  Done run(ComparedServer server, Duration duration) throws Exception;

  /**
   * What was done.
   *
   * @param count messages or commands
   * @param cpuMillis processor time of the server
   */
  record Done(long count, long nanos, long cpuMillis) {
    double perSecond() {
      return count / (nanos / 1e9);
    }

    /** Milliseconds of processor time. */
    double cpuEach() {
      return (double) cpuMillis / count;
    }

    Done and(Done other) {
      return new Done(count + other.count, nanos + other.nanos, cpuMillis + other.cpuMillis);
    }
  }
}
