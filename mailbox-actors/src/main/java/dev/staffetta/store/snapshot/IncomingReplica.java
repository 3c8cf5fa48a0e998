package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.proto.SnapshotChunk;
import dev.staffetta.store.proto.SnapshotPair;
import dev.staffetta.store.proto.SnapshotPairs;
import dev.staffetta.store.proto.SnapshotRequest;
import dev.staffetta.store.volume.ChunkChecksum;
import dev.staffetta.store.volume.ChunkImporter;
import dev.staffetta.store.volume.ChunkRecord;
import dev.staffetta.store.volume.ChunkVersion;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.VolumeHandover;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica that is being received: a separate LevelDB that nobody reads, and the transfer's
 * progress. Not thread-safe.
 */
final class IncomingReplica {
  /** A received chunk is corrupt or out of sequence. */
  static final class DamagedChunkException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedChunkException(String message) {
      super(message);
    }
  }

  private static final Logger log = LoggerFactory.getLogger(IncomingReplica.class);

  private final Path directory;
  private final LevelDbStore levelDb;
  private final RaftPeer source;
  private final ByteString transferId;

  /**
   * The existing replica, whose volumes this one takes over; empty if all bytes come with the
   * snapshot.
   */
  private final Optional<ReplicaStore> existingReplica;

  private final Optional<VolumeHandover> handover;
  private final CRC32C totalChecksum = new CRC32C();

  private TermIndex position = TermIndex.valueOf(0, -1);
  private long nextChunkNumber;
  private boolean isComplete;
  private PartitionStatus.Transfer progress = new PartitionStatus.Transfer(0, 0);

  private IncomingReplica(
      Path directory,
      LevelDbStore levelDb,
      RaftPeer source,
      Optional<ReplicaStore> existingReplica) {
    this.existingReplica = existingReplica;
    this.handover = existingReplica.map(VolumeHandover::new);
    this.directory = directory;
    this.levelDb = levelDb;
    this.source = source;
    UUID random = UUID.randomUUID();
    this.transferId =
        ByteString.copyFrom(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(random.getMostSignificantBits())
                .putLong(random.getLeastSignificantBits())
                .flip());
  }

  /** Starts a transfer into an empty directory. */
  static IncomingReplica begin(
      Path directory,
      LevelDbStore.OpenOptions openOptions,
      RaftPeer source,
      Optional<ReplicaStore> existingReplica)
      throws IOException {
    ReplicaDirectory.delete(directory);
    return new IncomingReplica(
        directory, LevelDbStore.open(directory, openOptions), source, existingReplica);
  }

  /** The peer that sends the snapshot. */
  RaftPeer source() {
    return source;
  }

  /** The last log entry that the snapshot includes; its term is 0 while that is not known yet. */
  TermIndex at() {
    return position;
  }

  long nextNumber() {
    return nextChunkNumber;
  }

  boolean isComplete() {
    return isComplete;
  }

  PartitionStatus.Transfer progress() {
    return progress;
  }

  /** The request for the next chunk. */
  SnapshotRequest request() {
    return SnapshotRequest.newBuilder()
        .setTransfer(transferId)
        .setNumber(nextChunkNumber)
        .setChecksumsOnly(existingReplica.isPresent())
        .build();
  }

  /** A deliberately out-of-sequence request, which makes the source forget the transfer. */
  SnapshotRequest cancelRequest() {
    return SnapshotRequest.newBuilder()
        .setTransfer(transferId)
        .setNumber(nextChunkNumber + 2)
        .build();
  }

  /**
   * Loads the next chunk.
   *
   * @param peer is asked for contents that are missing locally
   * @throws DamagedChunkException if the chunk was rejected as a whole, and may be requested again
   */
  void take(SnapshotChunk chunk, ChunkProtocol.Peer peer) throws IOException {
    byte[] bytes = chunk.getPairs().toByteArray();
    if (chunk.getNumber() != nextChunkNumber) {
      throw damaged(chunk, "came in place of chunk " + nextChunkNumber);
    }
    if (SnapshotCursor.checksum(bytes) != chunk.getChecksum()) {
      throw damaged(chunk, "has a checksum mismatch");
    }
    TermIndex chunkPosition = TermIndex.valueOf(chunk.getTerm(), chunk.getIndex());
    if (nextChunkNumber > 0 && !chunkPosition.equals(position)) {
      throw damaged(chunk, "is of entry " + chunkPosition + ", not " + position);
    }
    SnapshotPairs pairs;
    try {
      pairs = SnapshotPairs.parseFrom(UnsafeByteOperations.unsafeWrap(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw damaged(chunk, "cannot be read: " + e.getMessage());
    }
    levelDb.load(
        existingReplica.isPresent()
            ? withPointers(pairs.getPairsList(), peer)
            : pairs.getPairsList());
    totalChecksum.update(bytes);
    position = chunkPosition;
    nextChunkNumber++;
    progress =
        new PartitionStatus.Transfer(
            chunk.getBytesSoFar(), Math.max(chunk.getBytesSoFar(), chunk.getBytesInAll()));
    if (chunk.getLast()) {
      if ((int) totalChecksum.getValue() != chunk.getWholeChecksum()) {
        throw new IOException(
            "the checksum of all chunks differs from the one that " + source + " sent");
      }
      isComplete = true;
    }
  }

  /** Replaces checksums by pointers into the local volumes, after fetching what they lack. */
  private List<SnapshotPair> withPointers(List<SnapshotPair> pairs, ChunkProtocol.Peer peer)
      throws IOException {
    List<SnapshotPair> local = new ArrayList<>();
    List<ChunkVersion> chunks = new ArrayList<>();
    for (SnapshotPair pair : pairs) {
      byte[] key = pair.getKey().toByteArray();
      if (StoreKeys.isChunk(key)) {
        chunks.add(ChunkVersion.of(key, ChunkChecksum.fromBytes(pair.getValue().toByteArray())));
      } else {
        local.add(pair);
      }
    }
    ChunkImporter importer = new ChunkImporter(existingReplica.orElseThrow());
    // One damaged chunk at the source must not hold up the replica; the scrubber tries to repair it
    // later.
    ChunkProtocol.fetch(
        peer,
        transferId,
        importer.missing(chunks),
        (chunk, record, index) ->
            importer.add(record.orElseGet(() -> ChunkRecord.placeholder(chunk)), index));
    importer.flush();
    local.addAll(handover.orElseThrow().pointersTo(chunks));
    return local;
  }

  /** Whether the bytes of contents are in the local volumes, and not in the snapshot. */
  boolean hasChecksumsOnly() {
    return existingReplica.isPresent();
  }

  /** Syncs and closes the database. The volumes that it refers to stay pinned. */
  void finish() throws IOException {
    if (!levelDb.applied().filter(position::equals).isPresent()) {
      throw new IOException(
          "it says that it is of entry " + levelDb.applied() + ", not " + position);
    }
    if (handover.isPresent()) {
      levelDb.load(handover.get().finish());
    }
    levelDb.finishLoading();
    levelDb.close();
  }

  /** Discards the received data. */
  void drop() {
    handover.ifPresent(VolumeHandover::close);
    try {
      levelDb.close();
      ReplicaDirectory.delete(directory);
    } catch (IOException e) {
      log.warn("Cannot delete {}; it will be removed at the next start", directory, e);
    }
  }

  private static DamagedChunkException damaged(SnapshotChunk chunk, String problem) {
    return new DamagedChunkException("chunk " + chunk.getNumber() + " " + problem);
  }
}
