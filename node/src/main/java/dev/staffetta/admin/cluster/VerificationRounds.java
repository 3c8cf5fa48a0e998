package dev.staffetta.admin.cluster;

import java.util.List;

/**
 * The verifications that a request has started.
 *
 * @param partitions by number
 */
public record VerificationRounds(List<Started> partitions) {
  /** A replica has finished when the status gives at least this round for it. */
  public record Started(int number, long round) {}

  public VerificationRounds {
    partitions = List.copyOf(partitions);
  }
}
