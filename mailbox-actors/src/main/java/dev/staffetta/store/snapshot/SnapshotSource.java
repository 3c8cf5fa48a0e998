package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.store.proto.ChunkQuery;
import dev.staffetta.store.proto.DigestReply;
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

  private final String name;
  private final SnapshotTransferManager transfers;
  private final Supplier<ReplicaStore> store;
  private final LongFunction<DigestReply> digests;

  /** Changed while holding this, which also guards all that is in them. */
  private final Map<ByteString, ActiveTransfer> running = new ConcurrentHashMap<>();

  private static final class ActiveTransfer {
    private final SnapshotCursor cursor;
    private long lastUsedNanos = System.nanoTime();

    /** Whether it counts among those that may be under way: until its last chunk is read. */
    private boolean counts = true;

    ActiveTransfer(SnapshotCursor cursor) {
      this.cursor = cursor;
    }
  }

  /**
   * Serves one replica.
   *
   * @param digests of the replica, by the round of verification
   */
  public SnapshotSource(
      String name,
      SnapshotTransferManager transfers,
      Supplier<ReplicaStore> store,
      LongFunction<DigestReply> digests) {
    this.name = name;
    this.transfers = transfers;
    this.store = store;
    this.digests = digests;
  }

  /**
   * Answers a {@link SnapshotRequest} with a {@link SnapshotReply}, as fast as may be sent.
   *
   * @return fails when the request cannot be understood or the replica cannot be read
   */
  public CompletableFuture<byte[]> answer(ByteBuffer request) {
    SnapshotRequest asked;
    try {
      asked = SnapshotRequest.parseFrom(request);
    } catch (InvalidProtocolBufferException e) {
      return CompletableFuture.failedFuture(e);
    }
    return transfers
        .send(() -> answer(asked))
        .thenCompose(
            reply -> transfers.throttleSend(reply.toByteArray(), reply.getSerializedSize()));
  }

  /**
   * The indexes of the snapshots that are being fetched, or were until lately: a transfer expires
   * only a minute after its last request, by when its receiver follows the log.
   */
  public List<Long> activeSnapshots() {
    return running.values().stream().map(transfer -> transfer.cursor.index()).toList();
  }

  private SnapshotReply answer(SnapshotRequest asked) {
    SnapshotReply.Builder reply = SnapshotReply.newBuilder();
    return switch (asked.getQueryCase()) {
      case LIST -> reply.setList(ChunkProtocol.answer(asked.getList(), store.get())).build();
      case CHUNKS ->
          asked.getChunks().getTransfer().isEmpty()
              ? presentChunks(asked.getChunks())
              : chunksOfTransfer(asked.getChunks());
      case DIGEST -> reply.setDigest(digests.apply(asked.getDigest().getRound())).build();
      case QUERY_NOT_SET -> nextPairs(asked);
    };
  }

  private SnapshotReply presentChunks(ChunkQuery query) {
    try (ReplicaView view = store.get().view()) {
      return chunks(query, view);
    }
  }

  private synchronized SnapshotReply chunksOfTransfer(ChunkQuery query) {
    ActiveTransfer transfer = running.get(query.getTransfer());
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

  private synchronized SnapshotReply nextPairs(SnapshotRequest asked) {
    ByteString id = asked.getTransfer();
    ActiveTransfer transfer = running.get(id);
    if (transfer == null) {
      if (asked.getNumber() != 0) {
        return SnapshotReply.newBuilder().setUnknown(true).build();
      }
      if (!transfers.tryBegin()) {
        return SnapshotReply.newBuilder().setBusy(true).build();
      }
      transfer = begin(id, asked.getChecksumsOnly());
    }
    transfer.lastUsedNanos = System.nanoTime();

    Optional<SnapshotChunk> chunk;
    try {
      chunk = transfer.cursor.chunk(asked.getNumber());
    } catch (RuntimeException e) {
      end(id);
      throw e;
    }
    if (chunk.isPresent() && chunk.get().getLast()) {
      // Only the last chunk may still be asked for again.
      transfer.cursor.endScan();
      discount(transfer);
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
      running.put(id, transfer);
      transfers.after(transfers.cursorTimeout(), () -> endIfIdle(id));
      log.info("{}: another node started fetching a snapshot from this node", name);
      return transfer;
    } catch (RuntimeException | Error e) {
      transfers.end();
      throw e;
    }
  }

  private synchronized void endIfIdle(ByteString id) {
    ActiveTransfer transfer = running.get(id);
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

  /** A transfer that is complete still claims the log after it, until it expires. */
  private void release(ByteString id) {
    ActiveTransfer transfer = running.get(id);
    if (transfer.counts) {
      end(id);
    } else {
      transfer.cursor.close();
    }
  }

  private void end(ByteString id) {
    ActiveTransfer transfer = running.remove(id);
    if (transfer != null) {
      transfer.cursor.close();
      discount(transfer);
    }
  }

  private void discount(ActiveTransfer transfer) {
    if (transfer.counts) {
      transfer.counts = false;
      transfers.end();
    }
  }

  /** Ends all that is under way: before LevelDB is closed. May be used again afterwards. */
  public synchronized void endAll() {
    for (ByteString id : List.copyOf(running.keySet())) {
      end(id);
    }
  }
}
