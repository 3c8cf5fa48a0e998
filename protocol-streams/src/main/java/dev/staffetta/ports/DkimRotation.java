package dev.staffetta.ports;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Replaces a domain's DKIM keys without a gap: a new key signs only once its DNS record is
 * published, and the old one is removed a week later, when mail that it signed has arrived.
 */
public interface DkimRotation {
  /** Starts a rotation. If one is already waiting for DNS, checks for its records now. */
  CompletionStage<Status> rotate(String domain);

  CompletionStage<Status> status(String domain);

  /**
   * The progress of a rotation.
   *
   * @param pending new keys whose records must be published
   * @param retiring old keys that no longer sign
   * @param retireAt when the old keys are removed; their records may be deleted then
   * @param nextRotation when the next scheduled rotation starts
   */
  record Status(
      List<DkimKeys.Key> pending,
      List<DkimKeys.Key> retiring,
      Optional<Instant> retireAt,
      Optional<Instant> nextRotation) {
    public Status {
      pending = List.copyOf(pending);
      retiring = List.copyOf(retiring);
    }
  }
}
