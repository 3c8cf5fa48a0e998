package dev.staffetta.store.scrub;

import com.google.protobuf.ByteString;
import dev.staffetta.store.api.PartitionStatus.Verification;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.proto.DigestReply;
import dev.staffetta.store.proto.ScrubState;
import dev.staffetta.store.snapshot.ReplicaPeers;
import dev.staffetta.store.throttle.Throttle;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.ReplicaView;
import dev.staffetta.store.volume.VolumeVerifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies one replica, in steps run by one background thread. Damage that a read has found is
 * repaired first. A round then reads LevelDB, reads each volume, and compares digests. Progress is
 * saved, so a restart repeats at most one of these steps.
 *
 * <p>A damaged chunk is replaced individually. Damage in LevelDB, or a digest that a majority
 * contradicts, causes the replica to be rebuilt; it keeps its volumes.
 */
public final class ReplicaScrubber implements AutoCloseable {
  /** Gives the rate limit for urgent or for routine work. */
  public interface Throttles {
    Throttle get(boolean isUrgent);
  }

  private static final Logger log = LoggerFactory.getLogger(ReplicaScrubber.class);

  /** How long to wait for the digest of a replica that is lagging or busy. */
  private static final long DIGEST_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** What is kept in memory about the round in progress. */
  private static final class Round {
    private final VerificationRequest request;

    /** The data as of the request; empty after a restart, or once it is being read. */
    private final AtomicReference<Optional<ReplicaView>> view;

    /** Whether this process computed the digest. */
    private boolean hasOwnDigest;

    private boolean isComparisonOnly;
    private OptionalInt lastVolume = OptionalInt.empty();
    private OptionalLong waitingSinceNanos = OptionalLong.empty();

    Round(VerificationRequest request, Optional<ReplicaView> view) {
      this.request = request;
      this.view = new AtomicReference<>(view);
    }

    Optional<ReplicaView> takeView() {
      return view.getAndSet(Optional.empty());
    }
  }

  private final String partitionName;
  private final ReplicaStore store;
  private final VolumeVerifier volumeVerifier;
  private final ReplicaPeers peers;
  private final Consumer<String> onDiverged;
  private final UpgradeComparison upgradeComparison;
  private final long repairedChunksAtOpen;
  private volatile ScrubState state;
  private volatile Round round;

  public ReplicaScrubber(
      String partitionName, ReplicaStore store, ReplicaPeers peers, Consumer<String> onDiverged)
      throws IOException {
    this.partitionName = partitionName;
    this.store = store;
    this.volumeVerifier = new VolumeVerifier(store);
    this.peers = peers;
    this.onDiverged = onDiverged;
    this.upgradeComparison = new UpgradeComparison(partitionName, store, peers);
    this.state = ScrubState.parseFrom(store.scrubState().orElse(new byte[0]));
    this.repairedChunksAtOpen = state.getRepairedChunks();
    this.round =
        new Round(
            VerificationRequest.of(store.get(StoreKeys.verificationRequest())), Optional.empty());
  }

  /** Starts a new round. Called on the thread that applies the log, before the next entry. */
  public void onRequestApplied() {
    Round replaced = round;
    round =
        new Round(
            VerificationRequest.of(store.get(StoreKeys.verificationRequest())),
            Optional.of(store.view()));
    replaced.takeView().ifPresent(ReplicaView::close);
  }

  public VerificationRequest lastRequest() {
    return round.request;
  }

  /** Has the replicas compared once all are up. Called on the thread that applies the log. */
  public void requestComparison() {
    upgradeComparison.requestAfter(round.request.round());
  }

  public UpgradeComparison upgradeComparison() {
    return upgradeComparison;
  }

  /**
   * Runs one step, and returns whether another may follow immediately.
   *
   * @param runsRoutineRounds false to do only repairs, and rounds that an operator waits for
   */
  public boolean step(Throttles throttles, boolean runsRoutineRounds) throws IOException {
    if (repairedChunks() != state.getRepairedChunks()) {
      save(state.toBuilder());
    }
    if (volumeVerifier.repairNext(abortingOnClose(throttles.get(true)))) {
      return true;
    }
    Round current = round;
    long number = current.request.round();
    // A paused round gives up its view too, which would keep deleted data on the disk.
    if (number <= state.getFinishedRound() || !(runsRoutineRounds || current.request.isUrgent())) {
      current.takeView().ifPresent(ReplicaView::close);
      return false;
    }
    try {
      return advance(current, abortingOnClose(throttles.get(current.request.isUrgent())));
    } catch (DamagedReplicaException e) {
      // The store has reported the damage. Without another replica it cannot be repaired, but the
      // round must still end.
      log.debug("{}: the verification ends at damage in LevelDB", partitionName, e);
      upgradeComparison.onVerdict(number, ReplicaDigest.Verdict.NOT_COMPARED, List.of());
      save(finished(current, ScrubState.Comparison.NOT_COMPARED).setMetadataDamaged(true));
      return true;
    }
  }

  private boolean advance(Round current, Throttle throttle) throws IOException {
    long number = current.request.round();
    if (number > state.getDigestRound()) {
      store.level().verifyTables(throttle);
      ByteString digest = readLevelDb(current, throttle);
      current.hasOwnDigest = true;
      save(state.toBuilder().setDigestRound(number).setDigest(digest));
      return true;
    }
    // A round that replaces an unfinished one also does that one's work.
    current.isComparisonOnly =
        state.getFinishedRound() == number - 1 && current.request.isComparisonOnly(store);
    if (current.isComparisonOnly) {
      return compare(current);
    }
    if (current.lastVolume.isEmpty()) {
      current.lastVolume = OptionalInt.of(volumeVerifier.newestVolume());
    }
    return volumeVerifier.verifyNext(number, current.lastVolume.getAsInt(), throttle)
        || compare(current);
  }

  /** Wraps a throttle so that a long step ends when the replica is closed. */
  private Throttle abortingOnClose(Throttle throttle) {
    return bytes -> {
      throttle.acquire(bytes);
      store.level().requireOpen();
    };
  }

  /**
   * Reads LevelDB and returns its digest; empty if that is not comparable with the other replicas'
   * digests.
   */
  private ByteString readLevelDb(Round current, Throttle throttle) {
    Optional<ReplicaView> asOfRequest = current.takeView();
    try (ReplicaView view = asOfRequest.orElseGet(store::view)) {
      ByteString digest = ReplicaDigest.of(view, throttle);
      boolean isComparable =
          asOfRequest.isPresent() && view.applied().orElseThrow().getIndex() >= store.fetchedUpTo();
      return isComparable ? digest : ByteString.EMPTY;
    }
  }

  /** Compares the digest with the other replicas', and returns whether the round is finished. */
  private boolean compare(Round current) {
    ByteString localDigest = state.getDigest();
    List<DigestReply> replies =
        localDigest.isEmpty() ? List.of() : peers.digests(current.request.round());
    if (replies.stream().anyMatch(DigestReply::getPending)) {
      long since = current.waitingSinceNanos.orElse(System.nanoTime());
      current.waitingSinceNanos = OptionalLong.of(since);
      if (System.nanoTime() - since < DIGEST_TIMEOUT_NANOS) {
        return false;
      }
    }
    ReplicaDigest.Verdict verdict =
        ReplicaDigest.compare(
            localDigest, replies.stream().map(DigestReply::getDigest).toList(), peers.count() + 1);
    ScrubState.Comparison comparison =
        switch (verdict) {
          case NOT_COMPARED -> ScrubState.Comparison.NOT_COMPARED;
          case AGREES -> ScrubState.Comparison.AGREES;
          case UNDECIDED, OUTVOTED -> ScrubState.Comparison.DIFFERS;
        };
    if (verdict == ReplicaDigest.Verdict.OUTVOTED) {
      onDiverged.accept("its data differs from that of the other replicas, which agree");
    } else if (verdict == ReplicaDigest.Verdict.UNDECIDED) {
      log.error(
          "{}: the replicas differ and there is no majority, so none is rebuilt", partitionName);
    } else {
      log.info(
          "{}: verified; {} chunks remain damaged", partitionName, volumeVerifier.damagedChunks());
    }
    if (current.hasOwnDigest) {
      upgradeComparison.onVerdict(current.request.round(), verdict, replies);
    }
    save(finished(current, comparison).setMetadataDamaged(false));
    return true;
  }

  private ScrubState.Builder finished(Round current, ScrubState.Comparison comparison) {
    // Status shows this time as that of the last verification of all data.
    long millis = current.isComparisonOnly ? state.getFinishedMillis() : System.currentTimeMillis();
    return state.toBuilder()
        .setFinishedRound(current.request.round())
        .setFinishedMillis(millis)
        .setComparison(comparison);
  }

  private void save(ScrubState.Builder next) {
    ScrubState built = next.setRepairedChunks(repairedChunks()).build();
    store.saveScrubState(built.toByteArray());
    state = built;
  }

  private long repairedChunks() {
    return repairedChunksAtOpen + volumeVerifier.repairedChunks();
  }

  /** Answers another replica's query for the digest of a round. */
  public DigestReply digest(long roundNumber) {
    ScrubState now = state;
    return DigestReply.newBuilder()
        .setVerifiesSafely(true)
        .setDigest(now.getDigestRound() == roundNumber ? now.getDigest() : ByteString.EMPTY)
        .setPending(
            Math.max(now.getDigestRound(), now.getFinishedRound()) < roundNumber
                && round.request.round() <= roundNumber)
        .build();
  }

  public Verification status() {
    ScrubState now = state;
    return new Verification(
        now.getFinishedRound(),
        now.getFinishedMillis(),
        round.request.round() > now.getFinishedRound(),
        now.getComparison() != ScrubState.Comparison.NOT_COMPARED,
        now.getComparison() == ScrubState.Comparison.DIFFERS,
        repairedChunks(),
        volumeVerifier.damagedChunks(),
        now.getMetadataDamaged());
  }

  /** Releases the view that is waiting to be read. Call it before the store is closed. */
  @Override
  public void close() {
    round.takeView().ifPresent(ReplicaView::close);
  }
}
