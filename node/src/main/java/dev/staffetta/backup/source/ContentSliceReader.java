package dev.staffetta.backup.source;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.ContentSlice;
import dev.staffetta.backup.proto.SliceData;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.content.proto.StoredContent;
import dev.staffetta.store.encryption.MissingKeyException;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.leveldb.ClosedReplicaException;
import dev.staffetta.store.proto.CompressedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads message bytes from this node's replica, or from the leader if they are not here. */
record ContentSliceReader(Store store, int partition, boolean acceptsChunks) {
  private static final int CHUNKS_PER_REQUEST = 8;
  private static final SliceData DELETED =
      SliceData.newBuilder().setState(SliceData.State.DELETED).build();
  private static final SliceData DAMAGED =
      SliceData.newBuilder().setState(SliceData.State.DAMAGED).build();

  SliceData read(ContentSlice slice) {
    if (store.hasReplica(partition)) {
      try {
        SliceData local =
            read(
                slice,
                keys -> keys.stream().map(store.reader(partition)::get).toList(),
                acceptsChunks);
        if (local.getState() == SliceData.State.READ) {
          return local;
        }
      } catch (ClosedReplicaException | MissingKeyException e) {
        throw new Refusal(Refusal.Code.UNAVAILABLE, e.getMessage());
      } catch (StoreException e) {
        // The replica has asked the others for a good copy; they were reachable if this passes.
        Blocking.await(store.barrier(partition));
        return DAMAGED;
      }
    }
    // This replica may lag, so only the leader can say that something is gone.
    return read(slice, this::readAtLeader, false);
  }

  private List<Optional<byte[]>> readAtLeader(List<byte[]> keys) {
    return Lists.partition(keys, CHUNKS_PER_REQUEST).stream()
        .flatMap(some -> Blocking.await(store.getAtLeader(partition, some)).stream())
        .toList();
  }

  private SliceData read(
      ContentSlice slice,
      Function<List<byte[]>, List<Optional<byte[]>>> values,
      boolean mayAddChunks) {
    ContentId id = Protos.contentId(slice.getId());
    List<byte[]> headKey = List.of(StoreKeys.content(id));
    Optional<byte[]> stored = values.apply(headKey).get(0);
    if (stored.isEmpty()) {
      return DELETED;
    }
    StoredContent head = Protos.parse(StoredContent.parser(), stored.get());
    long end = slice.getOffset() + slice.getLength();
    if (end > head.getSize()) {
      // The id has been reused for another content.
      return DELETED;
    }
    int chunkBytes = head.getChunkBytes();
    List<byte[]> keys = new ArrayList<>();
    for (long number = slice.getOffset() / chunkBytes; number * chunkBytes < end; number++) {
      keys.add(StoreKeys.chunk(id, (int) number));
    }
    SliceData.Builder reply =
        SliceData.newBuilder()
            .setSummary(slice.getOffset() == 0 ? head.getSummary() : ByteString.EMPTY);
    if (mayAddChunks
        && slice.getOffset() % chunkBytes == 0
        && addStoredChunks(keys, slice.getLength(), reply)) {
      return reply.build();
    }
    List<ByteString> chunks =
        values.apply(keys).stream()
            .flatMap(Optional::stream)
            .map(UnsafeByteOperations::unsafeWrap)
            .toList();
    ByteString data = ByteString.copyFrom(chunks);
    int skip = (int) (slice.getOffset() % chunkBytes);
    if (chunks.size() < keys.size() || data.size() < skip + slice.getLength()) {
      return values.apply(headKey).get(0).isEmpty() ? DELETED : DAMAGED;
    }
    return reply.setData(data.substring(skip, skip + slice.getLength())).build();
  }

  /** Adds the chunks as they are compressed, if all are here and have exactly this many bytes. */
  private boolean addStoredChunks(List<byte[]> keys, int length, SliceData.Builder reply) {
    List<CompressedValue> stored =
        keys.stream().flatMap(key -> store.storedChunk(partition, key).stream()).toList();
    if (stored.size() < keys.size()
        || stored.stream().mapToLong(CompressedValue::getLength).sum() != length) {
      return false;
    }
    for (CompressedValue chunk : stored) {
      reply
          .addChunksBuilder()
          .setPayload(chunk.getPayload())
          .setIsCompressed(chunk.getPayload().size() != chunk.getLength());
    }
    return true;
  }
}
