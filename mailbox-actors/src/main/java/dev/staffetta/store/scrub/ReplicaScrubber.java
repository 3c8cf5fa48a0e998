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
 * Verifies one replica, in steps that one background thread takes. Damage that a read has found
 * comes first. A round then reads LevelDB, reads each volume, and compares digests. Progress is
 * saved, so a restart repeats at most one of these steps.
 *
 * <p>A damaged chunk is replaced alone. Damage in LevelDB, or a digest that a majority contradicts,
 * has the replica rebuilt; it keeps its volumes.
 */
public final class ReplicaScrubber implements AutoCloseable {
  /** Gives the rate limit for urgent or for routine work. */
  public interface Throttles {
    Throttle get(boolean isUrgent);
  }

  private static final Logger log = LoggerFactory.getLogger(ReplicaScrubber.class);

  /** How long it waits for the digest of a replica that is behind or busy. */
  private static final long DIGEST_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** What is kept in memory about the round in progress. */
  private static final class Round {
    private final VerificationRequest request;

    /** The data as of the request; empty after a restart, or once it is being read. */
    private final AtomicReference<Optional<ReplicaView>> view;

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

  private final String name;
  private final ReplicaStore store;
  private final VolumeVerifier volumes;
  private final ReplicaPeers peers;
  private final Consumer<String> onDiverged;
  private final long repairedBeforeOpening;
  private volatile ScrubState state;
  private volatile Round round;

  public ReplicaScrubber(
      String name, ReplicaStore store, ReplicaPeers peers, Consumer<String> onDiverged)
      throws IOException {
    this.name = name;
    this.store = store;
    this.volumes = new VolumeVerifier(store);
    this.peers = peers;
    this.onDiverged = onDiverged;
    this.state = ScrubState.parseFrom(store.scrubState().orElse(new byte[0]));
    this.repairedBeforeOpening = state.getRepairedChunks();
    this.round =
        new Round(
            VerificationRequest.of(store.get(StoreKeys.verificationRequest())), Optional.empty());
  }

  /** On the applying thread, before the next entry. */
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

  /** Takes one step; returns whether another may follow at once. */
  public boolean step(Throttles throttles) throws IOException {
    if (repairedChunks() != state.getRepairedChunks()) {
      save(state.toBuilder());
    }
    if (volumes.repairNext(guarded(throttles.get(true)))) {
      return true;
    }
    Round current = round;
    long number = current.request.round();
    if (number <= state.getFinishedRound()) {
      current.takeView().ifPresent(ReplicaView::close);
      return false;
    }
    try {
      return advance(current, guarded(throttles.get(current.request.isUrgent())));
    } catch (DamagedReplicaException e) {
      // The store has reported it. Without another replica it stays, and the round must still end.
      log.debug("{}: the verification ends at damage in LevelDB", name, e);
      save(finished(current, ScrubState.Comparison.NOT_COMPARED).setMetadataDamaged(true));
      return true;
    }
  }

  private boolean advance(Round current, Throttle throttle) throws IOException {
    long number = current.request.round();
    if (number > state.getDigestRound()) {
      ByteString digest = readLevelDb(current, throttle);
      save(state.toBuilder().setDigestRound(number).setDigest(digest));
      return true;
    }
    if (current.lastVolume.isEmpty()) {
      current.lastVolume = OptionalInt.of(volumes.newestVolume());
    }
    return volumes.verifyNext(number, current.lastVolume.getAsInt(), throttle) || compare(current);
  }

  /** So that a long step ends when the replica is closed. */
  private Throttle guarded(Throttle throttle) {
    return bytes -> {
      throttle.acquire(bytes);
      store.level().requireOpen();
    };
  }

  /** Returns the digest; empty if it could not be that of the other replicas. */
  private ByteString readLevelDb(Round current, Throttle throttle) {
    Optional<ReplicaView> asOfRequest = current.takeView();
    try (ReplicaView view = asOfRequest.orElseGet(store::view)) {
      ByteString digest = ReplicaDigest.of(view, throttle);
      boolean isComparable =
          asOfRequest.isPresent() && view.applied().orElseThrow().getIndex() >= store.fetchedUpTo();
      return isComparable ? digest : ByteString.EMPTY;
    }
  }

  /** Returns whether the round is finished. */
  private boolean compare(Round current) {
    ByteString own = state.getDigest();
    List<DigestReply> replies = own.isEmpty() ? List.of() : peers.digests(current.request.round());
    if (replies.stream().anyMatch(DigestReply::getPending)) {
      long since = current.waitingSinceNanos.orElse(System.nanoTime());
      current.waitingSinceNanos = OptionalLong.of(since);
      if (System.nanoTime() - since < DIGEST_TIMEOUT_NANOS) {
        return false;
      }
    }
    ReplicaDigest.Verdict verdict =
        ReplicaDigest.compare(
            own, replies.stream().map(DigestReply::getDigest).toList(), peers.count() + 1);
    ScrubState.Comparison comparison =
        switch (verdict) {
          case NOT_COMPARED -> ScrubState.Comparison.NOT_COMPARED;
          case AGREES -> ScrubState.Comparison.AGREES;
          case UNDECIDED, OUTVOTED -> ScrubState.Comparison.DIFFERS;
        };
    if (verdict == ReplicaDigest.Verdict.OUTVOTED) {
      onDiverged.accept("its data differs from that of the other replicas, which agree");
    } else if (verdict == ReplicaDigest.Verdict.UNDECIDED) {
      log.error("{}: the replicas differ and there is no majority, so none is rebuilt", name);
    } else {
      log.info("{}: verified; {} chunks remain damaged", name, volumes.damagedChunks());
    }
    save(finished(current, comparison).setMetadataDamaged(false));
    return true;
  }

  private ScrubState.Builder finished(Round current, ScrubState.Comparison comparison) {
    return state.toBuilder()
        .setFinishedRound(current.request.round())
        .setFinishedMillis(System.currentTimeMillis())
        .setComparison(comparison);
  }

  private void save(ScrubState.Builder next) {
    ScrubState built = next.setRepairedChunks(repairedChunks()).build();
    store.saveScrubState(built.toByteArray());
    state = built;
  }

  private long repairedChunks() {
    return repairedBeforeOpening + volumes.repairedChunks();
  }

  /** For another replica. */
  public DigestReply digest(long ofRound) {
    ScrubState now = state;
    return DigestReply.newBuilder()
        .setDigest(now.getDigestRound() == ofRound ? now.getDigest() : ByteString.EMPTY)
        .setPending(
            Math.max(now.getDigestRound(), now.getFinishedRound()) < ofRound
                && round.request.round() <= ofRound)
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
        volumes.damagedChunks(),
        now.getMetadataDamaged());
  }

  /** Releases the data that waits to be read; before the store is closed. */
  @Override
  public void close() {
    round.takeView().ifPresent(ReplicaView::close);
  }
}
