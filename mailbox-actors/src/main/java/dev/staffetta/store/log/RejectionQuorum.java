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
import dev.staffetta.store.snapshot.ReplicaPeers;
import dev.staffetta.store.snapshot.ReplicaPeers.Vote;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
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

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The partition waits for each vote, so a writer that retries must not cause one each time. */
  private static final Duration VOTE_VALIDITY = Duration.ofMinutes(1);

  private record Proposal(long index, List<ByteString> fingerprints) {}

  private final PartitionStateMachine.Listener replica;
  private final Cache<ByteString, Boolean> confirmed =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(VOTE_VALIDITY).build();
  private volatile Proposal lastProposal = new Proposal(-1, List.of());

  RejectionQuorum(PartitionStateMachine.Listener replica) {
    this.replica = replica;
  }

  /** Returns only if a quorum has the same rejections. Blocks the thread that applies the log. */
  void confirm(long index, List<Rejection> rejections, ReplicaPeers peers) {
    lastProposal = new Proposal(index, rejections.stream().map(Rejection::fingerprint).toList());
    for (Rejection rejection : rejections) {
      if (confirmed.getIfPresent(rejection.fingerprint()) == null) {
        awaitQuorum(index, rejection, peers);
        confirmed.put(rejection.fingerprint(), true);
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

  private void awaitQuorum(long index, Rejection rejection, ReplicaPeers peers) {
    long start = System.nanoTime();
    while (!replica.isAlone()) {
      List<Vote> votes = peers.votes(index, rejection.fingerprint());
      if (votes.contains(Vote.APPLIED)) {
        String damage = "another replica applied log entry " + index + ", but here " + rejection;
        replica.damaged(damage);
        throw new DamagedReplicaException(damage);
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      // No peers are known while the group is being opened or closed.
      boolean hasQuorum =
          !votes.isEmpty()
              && Collections.frequency(votes, Vote.REJECTS) + 1 > (votes.size() + 1) / 2;
      if (hasQuorum && (!votes.contains(Vote.BEHIND) || waited.compareTo(GRACE_PERIOD) > 0)) {
        return;
      }
      if (waited.compareTo(TIMEOUT) > 0) {
        throw new StoreException(
            "%s stops at log entry %d until more upgraded replicas answer: %s"
                .formatted(replica, index, rejection));
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }
}
