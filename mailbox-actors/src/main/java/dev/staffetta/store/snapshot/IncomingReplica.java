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
 * progress. For one thread at a time.
 */
final class IncomingReplica {
  /** What came is not what was sent. */
  static final class DamagedChunkException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedChunkException(String message) {
      super(message);
    }
  }

  private static final Logger log = LoggerFactory.getLogger(IncomingReplica.class);

  private final Path directory;
  private final LevelDbStore level;
  private final RaftPeer source;
  private final ByteString id;

  /** The replica whose volumes it takes over; empty: all bytes come with the snapshot. */
  private final Optional<ReplicaStore> present;

  private final Optional<VolumeHandover> handover;
  private final CRC32C whole = new CRC32C();

  private TermIndex at = TermIndex.valueOf(0, -1);
  private long nextNumber;
  private boolean isWhole;
  private PartitionStatus.Transfer progress = new PartitionStatus.Transfer(0, 0);

  private IncomingReplica(
      Path directory, LevelDbStore level, RaftPeer source, Optional<ReplicaStore> present) {
    this.present = present;
    this.handover = present.map(VolumeHandover::new);
    this.directory = directory;
    this.level = level;
    this.source = source;
    UUID random = UUID.randomUUID();
    this.id =
        ByteString.copyFrom(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(random.getMostSignificantBits())
                .putLong(random.getLeastSignificantBits())
                .flip());
  }

  /** Begins with an empty directory. */
  static IncomingReplica begin(
      Path directory,
      LevelDbStore.OpenOptions shape,
      RaftPeer source,
      Optional<ReplicaStore> present)
      throws IOException {
    ReplicaDirectory.delete(directory);
    return new IncomingReplica(directory, LevelDbStore.open(directory, shape), source, present);
  }

  /** Who sends it. */
  RaftPeer source() {
    return source;
  }

  /** The last entry that will be in it; of term 0: not known yet. */
  TermIndex at() {
    return at;
  }

  long nextNumber() {
    return nextNumber;
  }

  boolean isComplete() {
    return isWhole;
  }

  PartitionStatus.Transfer progress() {
    return progress;
  }

  /** What to ask the source next. */
  SnapshotRequest request() {
    return SnapshotRequest.newBuilder()
        .setTransfer(id)
        .setNumber(nextNumber)
        .setChecksumsOnly(present.isPresent())
        .build();
  }

  /**
   * A question to which the source can only say that it does not know it, and forgets the transfer.
   */
  SnapshotRequest cancelRequest() {
    return SnapshotRequest.newBuilder().setTransfer(id).setNumber(nextNumber + 2).build();
  }

  /**
   * Takes the next chunk.
   *
   * @param peer is asked for contents that are not here
   * @throws DamagedChunkException when nothing of it was taken, and it may be asked for again
   */
  void take(SnapshotChunk chunk, ChunkProtocol.Peer peer) throws IOException {
    byte[] bytes = chunk.getPairs().toByteArray();
    if (chunk.getNumber() != nextNumber) {
      throw damaged(chunk, "came in place of chunk " + nextNumber);
    }
    if (SnapshotCursor.checksum(bytes) != chunk.getChecksum()) {
      throw damaged(chunk, "has a checksum mismatch");
    }
    TermIndex ofChunk = TermIndex.valueOf(chunk.getTerm(), chunk.getIndex());
    if (nextNumber > 0 && !ofChunk.equals(at)) {
      throw damaged(chunk, "is of entry " + ofChunk + ", not " + at);
    }
    SnapshotPairs pairs;
    try {
      pairs = SnapshotPairs.parseFrom(UnsafeByteOperations.unsafeWrap(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw damaged(chunk, "cannot be read: " + e.getMessage());
    }
    level.load(
        present.isPresent() ? withPointers(pairs.getPairsList(), peer) : pairs.getPairsList());
    whole.update(bytes);
    at = ofChunk;
    nextNumber++;
    progress =
        new PartitionStatus.Transfer(
            chunk.getBytesSoFar(), Math.max(chunk.getBytesSoFar(), chunk.getBytesInAll()));
    if (chunk.getLast()) {
      if ((int) whole.getValue() != chunk.getWholeChecksum()) {
        throw new IOException(
            "the checksum of all chunks differs from the one that " + source + " sent");
      }
      isWhole = true;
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
    ChunkImporter importer = new ChunkImporter(present.orElseThrow());
    // One damaged chunk at the source must not hold up the replica; the scrubber looks for it.
    ChunkProtocol.fetch(
        peer,
        id,
        importer.missing(chunks),
        (chunk, record, index) ->
            importer.add(record.orElseGet(() -> ChunkRecord.placeholder(chunk)), index));
    importer.flush();
    local.addAll(handover.orElseThrow().pointersTo(chunks));
    return local;
  }

  /** Whether the bytes of contents are in the local volumes, and not in the snapshot. */
  boolean hasChecksumsOnly() {
    return present.isPresent();
  }

  /** Brings all to the disk and closes it. The volumes that it refers to stay pinned. */
  void finish() throws IOException {
    if (!level.applied().filter(at::equals).isPresent()) {
      throw new IOException("it says that it is of entry " + level.applied() + ", not " + at);
    }
    if (handover.isPresent()) {
      level.load(handover.get().finish());
    }
    level.finishLoading();
    level.close();
  }

  /** Throws it away. */
  void drop() {
    handover.ifPresent(VolumeHandover::close);
    try {
      level.close();
      ReplicaDirectory.delete(directory);
    } catch (IOException e) {
      log.warn("Cannot delete {}; it will be removed at the next start", directory, e);
    }
  }

  private static DamagedChunkException damaged(SnapshotChunk chunk, String how) {
    return new DamagedChunkException("chunk " + chunk.getNumber() + " " + how);
  }
}
