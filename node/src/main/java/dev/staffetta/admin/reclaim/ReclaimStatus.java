package dev.staffetta.admin.reclaim;

import java.util.List;

/**
 * What a reclaim has freed so far, or in a dry run would free. The components are JSON fields.
 *
 * @param state {@code deleting}, {@code compacting} or {@code done}
 * @param nodes those that have answered
 * @param problems what was left undone, and why
 */
public record ReclaimStatus(
    String id, boolean dryRun, String state, List<NodeResult> nodes, List<String> problems) {
  public static final String DONE = "done";

  /**
   * One node's part.
   *
   * @param volumeBytes freed on its disk by compacting volumes
   * @param logBytes freed on its disk by truncating Raft logs
   * @param freeBytes the free space of its disks
   */
  public record NodeResult(
      String node,
      Mail mail,
      long volumeBytes,
      long logBytes,
      long freeBytesBefore,
      long freeBytes,
      boolean acceptsMail) {}

  /**
   * The mail in the partitions that a node leads, by its uncompressed size. What is erased becomes
   * garbage in the volumes of all replicas.
   *
   * @param purgedBytes deleted messages that were erased
   * @param restorableBytes deleted messages that stay because no purge was requested
   * @param heldBytes deleted messages that stay because their account or domain is held
   * @param unreferencedBytes contents that nothing referred to, and that were erased
   * @param inGraceBytes such contents that stay until their grace time is over
   * @param removedAccounts the number of removed accounts, which stay
   * @param removedAddresses the addresses of the first few of them
   */
  public record Mail(
      long purgedBytes,
      long restorableBytes,
      long heldBytes,
      long unreferencedBytes,
      long inGraceBytes,
      long removedAccounts,
      List<String> removedAddresses) {}
}
