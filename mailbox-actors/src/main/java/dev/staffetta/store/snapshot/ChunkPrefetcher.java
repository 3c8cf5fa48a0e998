package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.proto.ChunkList;
import dev.staffetta.store.throttle.Throttle;
import dev.staffetta.store.volume.ChunkImporter;
import dev.staffetta.store.volume.ChunkRecord;
import dev.staffetta.store.volume.ChunkVersion;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The first phase of a transfer: fetches the message bodies that a replica lacks from the source's
 * present state. The source holds neither a snapshot nor its log for this, and what has arrived is
 * kept, so the phase can take days and survives a restart of either side. It is repeated until
 * little is left for the snapshot to bring.
 */
final class ChunkPrefetcher {
  /** Hears how much of the source's data is here, and fails if the transfer must stop. */
  interface Progress {
    void update(PartitionStatus.Transfer progress) throws IOException;
  }

  /** A pass that fetched less is the last. */
  private static final long SMALL_PASS_BYTES = 32 << 20;

  /** Between two updates of the progress. */
  private static final long PROGRESS_BYTES = 1 << 20;

  private final ChunkProtocol.Peer source;
  private final ReplicaStore local;
  private final ChunkImporter importer;
  private final Throttle throttle;
  private final Progress progress;

  private long fetchedBytes;
  private long reportedBytes;

  /** What the source has, and about how much of that is here. */
  private ChunkList sourceSize = ChunkList.getDefaultInstance();

  private long presentBytes;

  /**
   * Prepares it.
   *
   * @param throttle for reading the local disk
   */
  ChunkPrefetcher(
      ChunkProtocol.Peer source, ReplicaStore local, Throttle throttle, Progress progress) {
    this.source = source;
    this.local = local;
    this.importer = new ChunkImporter(local);
    this.throttle = throttle;
    this.progress = progress;
  }

  /** Returns false if the source runs a release that can only send everything. */
  boolean run() throws IOException {
    long previousPass = Long.MAX_VALUE;
    while (true) {
      Optional<ChunkList> first = ChunkProtocol.list(source, ByteString.EMPTY);
      if (first.isEmpty()) {
        return false;
      }
      importer.salvage(first.get().getIndex(), throttle);
      long before = fetchedBytes;
      pass(first.get());
      long pass = fetchedBytes - before;
      if (pass < SMALL_PASS_BYTES || pass >= previousPass) {
        return true;
      }
      previousPass = pass;
    }
  }

  private void pass(ChunkList first) throws IOException {
    presentBytes = local.liveVolumeBytes();
    ChunkList list = first;
    try {
      while (list.getChunksCount() > 0) {
        sourceSize = list;
        report();
        List<ChunkVersion> chunks =
            list.getChunksList().stream().map(ChunkProtocol::version).toList();
        ChunkProtocol.fetch(
            source,
            ByteString.EMPTY,
            importer.missing(chunks),
            (chunk, record, index) -> {
              // One that was deleted meanwhile is not needed; a damaged one is left to the
              // snapshot.
              if (record.isPresent()) {
                add(record.get(), index);
              }
            });
        ByteString last = list.getChunks(list.getChunksCount() - 1).getKey();
        list =
            ChunkProtocol.list(source, last)
                .orElseThrow(() -> new IOException("the source was downgraded"));
      }
    } finally {
      importer.flush();
    }
  }

  private void add(ChunkRecord record, long index) throws IOException {
    importer.add(record, index);
    fetchedBytes += record.size();
    presentBytes += record.size();
    if (fetchedBytes - reportedBytes >= PROGRESS_BYTES) {
      report();
    }
  }

  private void report() throws IOException {
    reportedBytes = fetchedBytes;
    long total = sourceSize.getVolumeBytes() + sourceSize.getLeveldbBytes();
    progress.update(new PartitionStatus.Transfer(Math.min(presentBytes, total), total));
  }
}
