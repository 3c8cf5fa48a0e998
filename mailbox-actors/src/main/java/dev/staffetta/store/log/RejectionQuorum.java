package dev.staffetta.store.log;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.snapshot.ReplicaPeers.Vote;
import dev.staffetta.store.snapshot.VotePoll;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a replica reject a batch only together with a quorum, because the damage may be its own. It
 * asks the other replicas before it changes anything:
 *
 * <ul>
 *   <li>If one has applied the entry without that rejection, this replica is damaged. It stops, and
 *       is rebuilt.
 *   <li>If a quorum, this replica included, has found the same damage, the batch is rejected.
 *   <li>If neither is known in time, the replica stops, and asks again when it is reopened.
 * </ul>
 *
 * <p>The entry is applied with a record of each rejection, from which a replica answers those that
 * come to the entry later.
 */
final class RejectionQuorum {
  private static final Logger log = LoggerFactory.getLogger(RejectionQuorum.class);

  /** Also delays a shutdown, since Ratis waits for the entry. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** How long a quorum waits for slower replicas, one of which may be able to apply the batch. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

  /** The same for damage that was rejected recently, whose writer may be retrying. */
  private static final Duration REPEAT_GRACE_PERIOD = Duration.ofMillis(250);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * How long a unanimous vote holds, since the partition waits for each vote. No other vote holds:
   * the missing replica may return, lead, and acknowledge the next such batch.
   */
  private static final Duration VOTE_VALIDITY = Duration.ofMinutes(1);

  private record Proposal(long index, List<ByteString> fingerprints) {}

  private final PartitionStateMachine.Listener replica;
  private final Runnable onPartialVote;
  private final Cache<ByteString, Boolean> unanimous = recentFingerprints();
  private final Cache<ByteString, Boolean> reported = recentFingerprints();
  private volatile Proposal lastProposal = new Proposal(-1, List.of());

  /**
   * @param onPartialVote called before a batch is rejected that a missing replica may yet apply
   */
  RejectionQuorum(PartitionStateMachine.Listener replica, Runnable onPartialVote) {
    this.onPartialVote = onPartialVote;
    this.replica = replica;
  }

  /** Returns only if a quorum has the same rejections. Blocks the thread that applies the log. */
  void confirm(long index, List<Rejection> rejections, Function<ByteString, VotePoll> polls) {
    lastProposal = new Proposal(index, rejections.stream().map(Rejection::fingerprint).toList());
    Set<ByteString> decided = new HashSet<>();
    for (Rejection rejection : rejections) {
      ByteString fingerprint = rejection.fingerprint();
      if (!decided.add(fingerprint) || unanimous.getIfPresent(fingerprint) != null) {
        continue;
      }
      boolean isRepeat = reported.getIfPresent(fingerprint) != null;
      Duration gracePeriod = isRepeat ? REPEAT_GRACE_PERIOD : GRACE_PERIOD;
      if (awaitQuorum(index, rejection, polls.apply(fingerprint), gracePeriod)) {
        unanimous.put(fingerprint, true);
      } else {
        onPartialVote.run();
      }
      if (!isRepeat) {
        reported.put(fingerprint, true);
        log.error("{}: rejected a write in log entry {}: {}", replica, index, rejection);
      }
    }
  }

  /** Answers another replica: whether this one has found that damage in that entry. */
  boolean rejects(long index, ByteString fingerprint, ReplicaReader data) {
    Proposal last = lastProposal;
    return (last.index() == index && last.fingerprints().contains(fingerprint))
        || data.get(StoreKeys.rejection(fingerprint.toByteArray()))
            .filter(value -> Longs.fromByteArray(value) >= index)
            .isPresent();
  }

  /** Returns whether all replicas agree. */
  private boolean awaitQuorum(
      long index, Rejection rejection, VotePoll poll, Duration gracePeriod) {
    // Counts polls instead of reading the clock, so that a pause of this process cuts nothing
    // short.
    for (Duration waited = Duration.ZERO; !replica.isAlone(); waited = waited.plus(POLL_INTERVAL)) {
      List<Vote> votes = poll.latest();
      if (votes.contains(Vote.APPLIED)) {
        String damage = "another replica applied log entry " + index + ", but here " + rejection;
        replica.damaged(damage);
        throw new DamagedReplicaException(damage);
      }
      int agreeing = Collections.frequency(votes, Vote.REJECTS);
      // No peers are known while the group is being opened or closed.
      boolean hasQuorum = !votes.isEmpty() && agreeing + 1 > (votes.size() + 1) / 2;
      if (hasQuorum && (!votes.contains(Vote.BEHIND) || waited.compareTo(gracePeriod) > 0)) {
        return agreeing == votes.size();
      }
      if (waited.compareTo(TIMEOUT) > 0) {
        throw new StoreException(
            "%s stops at log entry %d until more upgraded replicas answer: %s"
                .formatted(replica, index, rejection));
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
    return true;
  }

  private static Cache<ByteString, Boolean> recentFingerprints() {
    return CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(VOTE_VALIDITY).build();
  }
}
