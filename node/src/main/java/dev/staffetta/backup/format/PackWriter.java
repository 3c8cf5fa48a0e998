package dev.staffetta.backup.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.backup.proto.BlobLocation;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.storage.ObjectStorage;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Appends blobs to new packs. A blob is durable after the next {@link #commit}. Not thread-safe.
 */
public final class PackWriter implements AutoCloseable {
  /** An interrupted backup loses at most this much work in each partition that it was copying. */
  private static final int TARGET_BYTES = 32 << 20;

  private static final int MAX_BUFFER_BYTES = 1 << 20;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Repository repository;
  private final Supplier<BlobLocation> newPacks;
  private final Map<ByteString, PageRef> knownPages = new HashMap<>();
  private Optional<ObjectStorage.Upload> upload = Optional.empty();

  // These grow with use, since most shipments are small or empty.
  private Optional<ZstdCompressCtx> compressor = Optional.empty();
  private byte[] compressed = new byte[0];
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  private BlobLocation pack;
  private long size;
  private long blobStart;
  private int frameNumber;
  private long writtenBytes;

  public PackWriter(Repository repository) {
    this(repository, () -> BlobLocation.newBuilder().setPack(RANDOM.nextLong()).build());
  }

  /** Writes to the objects that {@code newPacks} names. */
  PackWriter(Repository repository, Supplier<BlobLocation> newPacks) {
    this.repository = repository;
    this.newPacks = newPacks;
    this.pack = newPacks.get();
  }

  /** Makes {@link #writePage} refer to this page instead of writing an equal one. */
  public void reuse(PageRef page) {
    knownPages.put(page.getSha256(), page);
  }

  /** Writes a page or index, unless an equal one is known. */
  public PageRef writePage(MessageLite page, ByteString lastKey) {
    byte[] bytes = page.toByteArray();
    ByteString hash = ByteString.copyFrom(Hashing.sha256().hashBytes(bytes).asBytes());
    if (!knownPages.containsKey(hash)) {
      beginBlob();
      for (int at = 0; at == 0 || at < bytes.length; at += Frames.DATA_BYTES) {
        writeFrame(
            hash,
            UnsafeByteOperations.unsafeWrap(
                bytes, at, Math.min(Frames.DATA_BYTES, bytes.length - at)));
      }
      // A parsed key is a view of its whole batch, which the reference would keep in the heap.
      ByteString key = ByteString.copyFrom(lastKey.asReadOnlyByteBuffer());
      reuse(PageRef.newBuilder().setLocation(endBlob()).setSha256(hash).setLastKey(key).build());
    }
    return knownPages.get(hash);
  }

  /** Starts a blob. One that was begun and not ended is left as unused space. */
  public void beginBlob() {
    blobStart = size;
    frameNumber = 0;
  }

  /** Adds a frame to the blob with this label: a content id or a page's hash. */
  public void writeFrame(ByteString label, ByteString data) {
    writeEncoded(label, encode(data));
  }

  /** Like {@link #writeFrame}, for a Zstandard frame, or for data that does not compress. */
  public void copyFrame(ByteString label, ByteString data, boolean isCompressed) {
    byte[] encoded = new byte[1 + data.size()];
    encoded[0] = isCompressed ? Frames.ZSTD : Frames.RAW;
    data.copyTo(encoded, 1);
    writeEncoded(label, encoded);
  }

  private void writeEncoded(ByteString label, byte[] encoded) {
    byte[] frame = repository.key().encrypt(encoded, Frames.label(label, frameNumber++));
    writeRaw(Ints.toByteArray(frame.length));
    writeRaw(frame);
  }

  /** Appends frames that are already encoded and encrypted. */
  public void writeRaw(byte[] bytes) {
    if (buffer.remaining() <= bytes.length && buffer.capacity() < MAX_BUFFER_BYTES) {
      int capacity = (int) Math.min(MAX_BUFFER_BYTES, 2L * (buffer.position() + bytes.length));
      buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }
    for (int at = 0; at < bytes.length; ) {
      int count = Math.min(buffer.remaining(), bytes.length - at);
      buffer.put(bytes, at, count);
      at += count;
      if (!buffer.hasRemaining()) {
        flush();
      }
    }
    size += bytes.length;
    writtenBytes += bytes.length;
  }

  public BlobLocation endBlob() {
    return pack.toBuilder().setOffset(blobStart).setLength(size - blobStart).build();
  }

  /** Whether the current pack has reached its target size. */
  public boolean isFull() {
    return size >= TARGET_BYTES;
  }

  /** Ends the current pack; to be called between blobs. */
  public void commit() {
    if (size > 0) {
      flush();
      upload.orElseThrow().commit();
      discardUpload();
      pack = newPacks.get();
      size = 0;
    }
  }

  /** Commits the current pack if it is full. Call only between blobs. */
  public void commitIfFull() {
    if (isFull()) {
      commit();
    }
  }

  /** The total across all packs of this writer. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Discards what is not committed. */
  @Override
  public void close() {
    compressor.ifPresent(ZstdCompressCtx::close);
    discardUpload();
  }

  private byte[] encode(ByteString data) {
    byte[] raw = new byte[1 + data.size()];
    raw[0] = Frames.RAW;
    data.copyTo(raw, 1);
    if (data.size() > Frames.DATA_BYTES) {
      return raw;
    }
    int bound = 1 + (int) Zstd.compressBound(data.size());
    if (compressed.length < bound) {
      compressed = new byte[bound];
    }
    if (compressor.isEmpty()) {
      compressor = Optional.of(new ZstdCompressCtx().setLevel(1));
    }
    compressed[0] = Frames.ZSTD;
    int length =
        compressor
            .get()
            .compressByteArray(compressed, 1, compressed.length - 1, raw, 1, data.size());
    return length < data.size() - data.size() / 32 ? Arrays.copyOf(compressed, 1 + length) : raw;
  }

  private void flush() {
    if (upload.isEmpty()) {
      upload = Optional.of(repository.storage().create(Repository.objectOf(pack)));
    }
    upload.get().write(buffer.flip());
    buffer.clear();
  }

  private void discardUpload() {
    upload.ifPresent(ObjectStorage.Upload::close);
    upload = Optional.empty();
  }
}
