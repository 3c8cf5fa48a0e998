package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.store.identity.ClusterLineage;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether a node may join the cluster.
 *
 * @param self the node that is asked
 * @param partitions how many its store has now; {@code self} has the number at creation
 * @param isUp whether it is in a cluster
 * @param members of that cluster
 * @param leader of partition 0, if it is known
 */
record JoinPolicy(
    JoinCandidate self,
    int partitions,
    boolean isUp,
    List<ExistingMember> members,
    Optional<String> leader) {
  private static final Pattern PARTITIONS_REFUSAL =
      Pattern.compile("this node's store\\.partitions is \\d{1,3}; set it to ([1-9]\\d{0,2})$");

  /**
   * A member.
   *
   * @param isReachable as far as the failure detector knows
   */
  record ExistingMember(String node, NodeAddress address, boolean isReachable) {}

  JoinResponse decide(JoinCandidate applicant) {
    if (!self.isCompatibleWith(applicant)) {
      return new JoinResponse.Refused(
          ("%s at %s runs Staffetta %s, which is incompatible with this node's %s"
                      + " (protocol %d and %d); a cluster")
                  .formatted(
                      self.node(),
                      self.address(),
                      self.version(),
                      applicant.version(),
                      self.protocol(),
                      applicant.protocol())
              + " is upgraded one release at a time: install an intermediate release first,"
              + " or the same one",
          false);
    }
    Optional<JoinResponse> apart = DivergedHistoryCheck.answer(self, applicant);
    if (apart.isPresent()) {
      return apart.get();
    }
    if (self.cluster().isPresent()
        && applicant.cluster().isPresent()
        && !self.cluster().equals(applicant.cluster())) {
      return new JoinResponse.Refused(
          "%s at %s is of cluster %s, this node's data is of cluster %s: these are two clusters."
                  .formatted(
                      self.node(), self.address(), self.cluster().get(), applicant.cluster().get())
              + " Delete no data. Check cluster.seed-nodes; if a node has founded a cluster by"
              + " mistake, after it lost its disk, stop that one (docs/troubleshooting.md, \"Two clusters\")",
          false);
    }
    if (applicant.protocol() < JoinCandidate.RENEWING_PROTOCOL
        && self.cluster().filter(id -> ClusterLineage.of(id).epoch() > 0).isPresent()) {
      return new JoinResponse.Refused(
          "the cluster of %s at %s was recovered by a later release, whose data this node cannot"
                  .formatted(self.node(), self.address())
              + " read; upgrade it first",
          false);
    }
    // A node without data does not know the cluster's number of partitions.
    if (self.cluster().isPresent()) {
      Optional<String> mismatch = checkPartitions(applicant);
      if (mismatch.isPresent()) {
        return new JoinResponse.Refused(mismatch.get(), false);
      }
    }
    return isUp ? ofMember(applicant) : new JoinResponse.RetryLater(self.node(), self.cluster());
  }

  /** The number of partitions that a refusal asks for. The release before words it the same way. */
  static Optional<Integer> requiredPartitions(JoinResponse.Refused refusal) {
    return PARTITIONS_REFUSAL
        .matcher(refusal.why())
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .findFirst();
  }

  /** Any number that the cluster has had will do, so that a split makes no setting wrong. */
  private Optional<String> checkPartitions(JoinCandidate applicant) {
    boolean isSplit = partitions > self.partitions();
    if (isSplit && applicant.protocol() < JoinCandidate.SPLITTING_PROTOCOL) {
      return Optional.of(
          "the cluster of %s at %s has split its partitions, which this node's release cannot read; upgrade it first"
              .formatted(self.node(), self.address()));
    }
    int wanted = applicant.partitions();
    return wanted == JoinCandidate.ANY_PARTITIONS
            || (wanted >= self.partitions() && wanted <= partitions)
        ? Optional.empty()
        : Optional.of(
            "the cluster of %s at %s has %d partitions, this node's store.partitions is %d; %s"
                .formatted(
                    self.node(),
                    self.address(),
                    partitions,
                    wanted,
                    isSplit ? "remove that setting" : "set it to " + partitions));
  }

  private JoinResponse ofMember(JoinCandidate applicant) {
    Optional<ExistingMember> namesake =
        members.stream()
            .filter(member -> member.node().equals(applicant.node()))
            .filter(member -> !member.address().equals(applicant.address()))
            .findFirst();
    if (namesake.isEmpty()) {
      return new JoinResponse.Accepted(
          self.cluster().orElseThrow(),
          self.partitions(),
          self.address(),
          members.stream()
              .collect(
                  Collectors.toMap(
                      ExistingMember::node, ExistingMember::address, (first, second) -> second)),
          leader);
    }
    // It may be the same node, at its address before a restart: that one will be seen to be gone.
    return namesake.get().isReachable()
        ? new JoinResponse.Refused(
            "a node named %s is already in the cluster and alive, at %s; give this one another"
                    .formatted(applicant.node(), namesake.get().address())
                + " node.name",
            true)
        : new JoinResponse.RetryLater(self.node(), self.cluster());
  }
}
