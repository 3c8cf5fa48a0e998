package dev.staffetta.store.scrub;

import dev.staffetta.store.proto.DigestReply;
import dev.staffetta.store.snapshot.ReplicaPeers;
import dev.staffetta.store.volume.ReplicaStore;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a replica asks for the verification that follows an upgrade from 0.3.0 or earlier.
 * LevelDB may have lost a change there without leaving a trace, which only another replica can
 * show. The same follows a batch that was rejected without the vote of every replica.
 *
 * <p>Used by the scrubber's thread, except for {@link #requestAfter}.
 */
public final class UpgradeComparison {
  private static final Logger log = LoggerFactory.getLogger(UpgradeComparison.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  /** The pause after a round in which too few replicas had a digest. */
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

  private final String partitionName;
  private final ReplicaStore store;
  private final ReplicaPeers peers;
  private volatile boolean isPending;

  /** The last round that began before a request of this process. Guarded by this. */
  private OptionalLong requestedAfterRound = OptionalLong.empty();

  private long notBeforeNanos = System.nanoTime();

  UpgradeComparison(String partitionName, ReplicaStore store, ReplicaPeers peers) {
    this.partitionName = partitionName;
    this.store = store;
    this.peers = peers;
    this.isPending = store.isComparisonDue();
  }

  /** Makes a comparison due, which only a later round with all digests settles. Blocks. */
  synchronized void requestAfter(long round) {
    requestedAfterRound = OptionalLong.of(round);
    if (!isPending) {
      store.markComparisonDue();
      isPending = true;
    }
  }

  /** Whether it is time to call {@link #arePeersReady}. */
  public boolean isDue() {
    return isPending && System.nanoTime() - notBeforeNanos >= 0 && peers.count() > 0;
  }

  /**
   * Asks whether all other replicas are up, upgraded, and done reading for the last round. Blocks.
   */
  public boolean arePeersReady(VerificationRequest last) {
    List<DigestReply> replies = peers.digests(last.round());
    postpone(POLL_INTERVAL);
    return replies.size() == peers.count()
        && replies.stream().allMatch(reply -> reply.getVerifiesSafely() && !reply.getPending());
  }

  /** Takes the result of a round whose digest was computed after the upgrade. */
  synchronized void onVerdict(
      long round, ReplicaDigest.Verdict verdict, List<DigestReply> replies) {
    boolean isRequested = requestedAfterRound.isPresent();
    if (isRequested && round <= requestedAfterRound.getAsLong()) {
      return;
    }
    boolean lacksDigests =
        replies.stream().filter(reply -> !reply.getDigest().isEmpty()).count() < peers.count();
    if (verdict == ReplicaDigest.Verdict.NOT_COMPARED
        || ((isRequested || verdict == ReplicaDigest.Verdict.UNDECIDED) && lacksDigests)) {
      postpone(RETRY_DELAY);
    } else if (isPending) {
      log.info(
          "{}: the comparison after {} is done",
          partitionName,
          isRequested ? "a rejected write" : "the upgrade");
      requestedAfterRound = OptionalLong.empty();
      store.markCompared();
      isPending = false;
    }
  }

  private void postpone(Duration delay) {
    notBeforeNanos = System.nanoTime() + delay.toNanos();
  }
}
