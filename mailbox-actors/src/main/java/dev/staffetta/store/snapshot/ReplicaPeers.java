package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import dev.staffetta.store.proto.ChunkQuery;
import dev.staffetta.store.proto.DigestQuery;
import dev.staffetta.store.proto.DigestReply;
import dev.staffetta.store.proto.RejectionQuery;
import dev.staffetta.store.proto.SnapshotRequest;
import dev.staffetta.store.volume.ChunkRecord;
import dev.staffetta.store.volume.ChunkSource;
import dev.staffetta.store.volume.ChunkVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other replicas of a partition for chunks, digests and votes. Blocks; thread-safe. */
public final class ReplicaPeers implements ChunkSource {
  /** What another replica does with a batch that this one cannot apply. */
  public enum Vote {
    /** It has found the same damage. */
    REJECTS,
    /** It is past the entry, and has not. */
    APPLIED,
    /** It has not come to the entry, or cannot apply it either for another reason. */
    BEHIND,
    NO_ANSWER
  }

  private static final Logger log = LoggerFactory.getLogger(ReplicaPeers.class);

  private final RaftGroupId groupId;
  private final SnapshotTransferManager transfers;
  private final Supplier<List<RaftPeer>> otherPeers;

  /**
   * The peer that failed most recently. It is asked last next time, since a hung node costs a
   * timeout.
   */
  private volatile Optional<RaftPeer> lastFailed = Optional.empty();

  public ReplicaPeers(
      RaftGroupId groupId, SnapshotTransferManager transfers, Supplier<List<RaftPeer>> otherPeers) {
    this.groupId = groupId;
    this.transfers = transfers;
    this.otherPeers = otherPeers;
  }

  /** How many other replicas there are. */
  public int count() {
    return otherPeers.get().size();
  }

  @Override
  public List<ChunkRecord> fetch(List<ChunkVersion> chunks) {
    Map<ChunkVersion, ChunkRecord> found = new LinkedHashMap<>();
    Optional<RaftPeer> slow = lastFailed;
    for (RaftPeer peer :
        otherPeers.get().stream()
            .sorted(Comparator.comparing(other -> slow.equals(Optional.of(other))))
            .toList()) {
      List<ChunkVersion> wanted =
          chunks.stream().filter(chunk -> !found.containsKey(chunk)).toList();
      try (SnapshotTransferManager.Connection connection = transfers.connect(groupId, peer)) {
        ChunkProtocol.fetch(
            connection::ask,
            ByteString.EMPTY,
            wanted,
            (chunk, record, index) ->
                record
                    .filter(copy -> copy.value().isPresent())
                    .ifPresent(copy -> found.put(chunk, copy)));
      } catch (IOException e) {
        lastFailed = Optional.of(peer);
        log.debug("{}: no chunks from {}", groupId, peer, e);
      }
    }
    return List.copyOf(found.values());
  }

  /** Asks each other replica whether it has found the same damage in a log entry. */
  public VotePoll poll(long index, ByteString fingerprint) {
    return new VotePoll(
        otherPeers,
        peer ->
            CompletableFuture.completedFuture(peer)
                .thenApplyAsync(asked -> vote(asked, index, fingerprint), transfers.fetchExecutor())
                .exceptionally(
                    failure -> {
                      log.debug("{}: cannot ask {} for its vote", groupId, peer, failure);
                      return Vote.NO_ANSWER;
                    }));
  }

  /**
   * The previous release knows only the first of the two queries. It never rejects a batch, so if
   * it is past the entry, it has applied it.
   */
  private Vote vote(RaftPeer peer, long index, ByteString fingerprint) {
    SnapshotRequest noChunks = ChunkProtocol.query().setChunks(ChunkQuery.newBuilder()).build();
    SnapshotRequest rejection =
        ChunkProtocol.query()
            .setRejection(RejectionQuery.newBuilder().setIndex(index).setFingerprint(fingerprint))
            .build();
    try (SnapshotTransferManager.Connection connection = transfers.connect(groupId, peer)) {
      // In this order, because the peer may reject the batch in between.
      long applied = connection.ask(noChunks).getRecords().getIndex();
      if (connection.ask(rejection).getRejects()) {
        return Vote.REJECTS;
      }
      return applied >= index ? Vote.APPLIED : Vote.BEHIND;
    } catch (IOException e) {
      log.debug("{}: no vote from {}", groupId, peer, e);
      return Vote.NO_ANSWER;
    }
  }

  /** Collects the digests of a verification round from the replicas that can be reached. */
  public List<DigestReply> digests(long round) {
    List<DigestReply> replies = new ArrayList<>();
    SnapshotRequest request =
        ChunkProtocol.query().setDigest(DigestQuery.newBuilder().setRound(round)).build();
    for (RaftPeer peer : otherPeers.get()) {
      try (SnapshotTransferManager.Connection connection = transfers.connect(groupId, peer)) {
        replies.add(connection.ask(request).getDigest());
      } catch (IOException e) {
        log.debug("{}: no digest from {}", groupId, peer, e);
      }
    }
    return replies;
  }
}
