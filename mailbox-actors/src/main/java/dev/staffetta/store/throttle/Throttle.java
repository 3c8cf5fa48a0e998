package dev.staffetta.store.throttle;

/** Paces a background task. */
public interface Throttle {
  Throttle UNLIMITED = bytes -> {};

  /** Counts bytes of work, and waits as long as the rate requires; throws if the task must stop. */
  void acquire(long bytes);
}
