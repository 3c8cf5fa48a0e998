package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.store.proto.ChunkQuery;
import dev.staffetta.store.proto.DigestReply;
import dev.staffetta.store.proto.RejectionQuery;
import dev.staffetta.store.proto.SnapshotChunk;
import dev.staffetta.store.proto.SnapshotReply;
import dev.staffetta.store.proto.SnapshotRequest;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.ReplicaView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a replica's data to other replicas: snapshots, chunks of contents, and digests. Any
 * replica can, since applied data is the same everywhere.
 *
 * <p>Runs on the transfer threads, so that neither Ratis' threads nor writers are blocked.
 */
public final class SnapshotSource {
  private static final Logger log = LoggerFactory.getLogger(SnapshotSource.class);

  private final String partitionName;
  private final SnapshotTransferManager transfers;
  private final Supplier<ReplicaStore> store;
  private final LongFunction<DigestReply> digests;
  private final Predicate<RejectionQuery> rejections;

  /** The open transfers, by id. Changed while holding this, which also guards their state. */
  private final Map<ByteString, ActiveTransfer> activeTransfers = new ConcurrentHashMap<>();

  private static final class ActiveTransfer {
    private final SnapshotCursor cursor;
    private long lastUsedNanos = System.nanoTime();

    /** Whether the transfer occupies a sending slot, which it does until its last chunk is read. */
    private boolean holdsSlot = true;

    ActiveTransfer(SnapshotCursor cursor) {
      this.cursor = cursor;
    }
  }

  /**
   * Creates the source for one replica.
   *
   * @param digests supplies the replica's digest for a verification round
   * @param rejections whether the replica has found some damage in a log entry
   */
  public SnapshotSource(
      String partitionName,
      SnapshotTransferManager transfers,
      Supplier<ReplicaStore> store,
      LongFunction<DigestReply> digests,
      Predicate<RejectionQuery> rejections) {
    this.partitionName = partitionName;
    this.transfers = transfers;
    this.store = store;
    this.digests = digests;
    this.rejections = rejections;
  }

  /**
   * Answers a {@link SnapshotRequest} with a {@link SnapshotReply}, subject to the bandwidth limit.
   *
   * @return fails when the request is malformed or the replica cannot be read
   */
  public CompletableFuture<byte[]> answer(ByteBuffer request) {
    SnapshotRequest query;
    try {
      query = SnapshotRequest.parseFrom(request);
    } catch (InvalidProtocolBufferException e) {
      return CompletableFuture.failedFuture(e);
    }
    return transfers
        .send(() -> answer(query))
        .thenCompose(
            reply -> transfers.throttleSend(reply.toByteArray(), reply.getSerializedSize()));
  }

  /**
   * The indexes of the snapshots that are being fetched, or were recently: a transfer expires only
   * a minute after its last request, by which time its receiver follows the log.
   */
  public List<Long> activeSnapshots() {
    return activeTransfers.values().stream().map(transfer -> transfer.cursor.index()).toList();
  }

  private SnapshotReply answer(SnapshotRequest query) {
    SnapshotReply.Builder reply = SnapshotReply.newBuilder();
    return switch (query.getQueryCase()) {
      case LIST -> reply.setList(ChunkProtocol.answer(query.getList(), store.get())).build();
      case CHUNKS ->
          query.getChunks().getTransfer().isEmpty()
              ? presentChunks(query.getChunks())
              : chunksOfTransfer(query.getChunks());
      case DIGEST -> reply.setDigest(digests.apply(query.getDigest().getRound())).build();
      case REJECTION -> reply.setRejects(rejections.test(query.getRejection())).build();
      case QUERY_NOT_SET -> nextPairs(query);
    };
  }

  private SnapshotReply presentChunks(ChunkQuery query) {
    try (ReplicaView view = store.get().view()) {
      return chunks(query, view);
    }
  }

  private synchronized SnapshotReply chunksOfTransfer(ChunkQuery query) {
    ActiveTransfer transfer = activeTransfers.get(query.getTransfer());
    if (transfer == null) {
      return SnapshotReply.newBuilder().setUnknown(true).build();
    }
    transfer.lastUsedNanos = System.nanoTime();
    return chunks(query, transfer.cursor.view());
  }

  private SnapshotReply chunks(ChunkQuery query, ReplicaView view) {
    return SnapshotReply.newBuilder()
        .setRecords(ChunkProtocol.answer(query, view, transfers.chunkBytes()))
        .build();
  }

  private synchronized SnapshotReply nextPairs(SnapshotRequest query) {
    ByteString id = query.getTransfer();
    ActiveTransfer transfer = activeTransfers.get(id);
    if (transfer == null) {
      if (query.getNumber() != 0) {
        return SnapshotReply.newBuilder().setUnknown(true).build();
      }
      if (!transfers.tryBegin()) {
        return SnapshotReply.newBuilder().setBusy(true).build();
      }
      transfer = begin(id, query.getChecksumsOnly());
    }
    transfer.lastUsedNanos = System.nanoTime();

    Optional<SnapshotChunk> chunk;
    try {
      chunk = transfer.cursor.chunk(query.getNumber());
    } catch (RuntimeException e) {
      end(id);
      throw e;
    }
    if (chunk.isPresent() && chunk.get().getLast()) {
      // Only the last chunk may still be requested again.
      transfer.cursor.endScan();
      releaseSlot(transfer);
    }
    return chunk
        .map(c -> SnapshotReply.newBuilder().setChunk(c).build())
        .orElseGet(
            () -> {
              release(id);
              return SnapshotReply.newBuilder().setUnknown(true).build();
            });
  }

  private ActiveTransfer begin(ByteString id, boolean checksumsOnly) {
    try {
      ActiveTransfer transfer =
          new ActiveTransfer(
              new SnapshotCursor(store.get(), transfers.chunkBytes(), checksumsOnly));
      activeTransfers.put(id, transfer);
      transfers.after(transfers.cursorTimeout(), () -> endIfIdle(id));
      log.info("{}: another node started fetching a snapshot from this node", partitionName);
      return transfer;
    } catch (RuntimeException | Error e) {
      transfers.end();
      throw e;
    }
  }

  private synchronized void endIfIdle(ByteString id) {
    ActiveTransfer transfer = activeTransfers.get(id);
    if (transfer == null) {
      return;
    }
    long leftNanos =
        transfers.cursorTimeout().toNanos() - (System.nanoTime() - transfer.lastUsedNanos);
    if (leftNanos <= 0) {
      end(id);
    } else {
      transfers.after(Duration.ofNanos(leftNanos), () -> endIfIdle(id));
    }
  }

  /**
   * Closes a transfer. A complete one stays listed until it expires, so that the log after it is
   * retained.
   */
  private void release(ByteString id) {
    ActiveTransfer transfer = activeTransfers.get(id);
    if (transfer.holdsSlot) {
      end(id);
    } else {
      transfer.cursor.close();
    }
  }

  private void end(ByteString id) {
    ActiveTransfer transfer = activeTransfers.remove(id);
    if (transfer != null) {
      transfer.cursor.close();
      releaseSlot(transfer);
    }
  }

  private void releaseSlot(ActiveTransfer transfer) {
    if (transfer.holdsSlot) {
      transfer.holdsSlot = false;
      transfers.end();
    }
  }

  /**
   * Ends all transfers; call it before LevelDB is closed. The source may be used again afterwards.
   */
  public synchronized void endAll() {
    for (ByteString id : List.copyOf(activeTransfers.keySet())) {
      end(id);
    }
  }
}
