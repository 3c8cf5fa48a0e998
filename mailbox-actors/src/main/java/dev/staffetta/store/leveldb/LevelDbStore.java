package dev.staffetta.store.leveldb;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.proto.SnapshotPair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Range;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.iq80.leveldb.impl.DbImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's LevelDB. Thread-safe; closing waits for current users.
 *
 * <p>Writes are not synced, since the Raft log has them. {@link #sync} is called before the log is
 * truncated.
 */
public final class LevelDbStore implements ReplicaReader, AutoCloseable {
  /**
   * How one is opened.
   *
   * @param cacheBytes of this partition
   */
  public record OpenOptions(
      LevelDbLibrary library,
      int writeBufferBytes,
      long cacheBytes,
      int maxOpenFiles,
      boolean compression) {}

  /** Makes durable what the pairs refer to outside LevelDB. */
  public interface SyncHook {
    void run() throws IOException;
  }

  private static final Logger log = LoggerFactory.getLogger(LevelDbStore.class);
  private static final long CLOSE_TIMEOUT_SECONDS = 10;

  /** A file beside LevelDB's: the Java port has written here. */
  static final String JAVA_MARK = "JAVA-PORT";

  private final Path directory;
  private final DB db;
  private final long writeBufferBytes;
  private final Consumer<String> onDamage;
  private final CloseGuard gate = new CloseGuard();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final MemtableSizeEstimator memory = new MemtableSizeEstimator();
  private final CounterCache counters = new CounterCache();

  /** Guarded by this, as are the next field and the memory estimate. */
  private final LogRotationDetector rotation;

  private boolean synced = true;
  private boolean syncsEveryWrite;
  private boolean syncsNextWrite;
  private SyncHook beforeSync = () -> {};

  private LevelDbStore(Path directory, DB db, long writeBufferBytes, Consumer<String> onDamage)
      throws IOException {
    this.onDamage = onDamage;
    this.directory = directory;
    this.db = db;
    this.writeBufferBytes = writeBufferBytes;
    this.rotation = new LogRotationDetector(directory);
  }

  /** Opens a directory, and makes it if it is not there. */
  public static LevelDbStore open(Path directory, OpenOptions shape) throws IOException {
    return open(directory, shape, damage -> {});
  }

  /**
   * Opens a directory, and makes it if it is not there.
   *
   * @param onDamage hears of it when something is read that is not what was written
   * @throws DamagedReplicaException when that is seen now
   */
  public static LevelDbStore open(Path directory, OpenOptions shape, Consumer<String> onDamage)
      throws IOException {
    Files.createDirectories(directory);
    LevelDbLogRepair.inspectAndRepair(directory);
    Options options =
        new Options()
            .createIfMissing(true)
            .paranoidChecks(true)
            .verifyChecksums(true)
            .writeBufferSize(shape.writeBufferBytes())
            .cacheSize(shape.cacheBytes())
            .maxOpenFiles(shape.maxOpenFiles())
            .compressionType(shape.compression() ? CompressionType.SNAPPY : CompressionType.NONE);
    DBFactory factory = library(directory, shape.library()).factory();
    DB db;
    try {
      db = factory.open(directory.toFile(), options);
    } catch (IOException | RuntimeException e) {
      if (DamagedReplicaException.isLevelDbCorruption(e)) {
        throw new DamagedReplicaException(directory + " is damaged: " + e.getMessage(), e);
      }
      throw e;
    }
    return new LevelDbStore(directory, db, shape.writeBufferBytes(), onDamage);
  }

  /**
   * The Java port reads what the native library wrote, but not the other way: the port notes the
   * size of a compacted table a few bytes too large, and the native library looks for the table's
   * end there. So what it has touched stays with it.
   */
  private static LevelDbLibrary library(Path directory, LevelDbLibrary wanted) throws IOException {
    Path mark = directory.resolve(JAVA_MARK);
    if (wanted == LevelDbLibrary.JAVA && !Files.exists(mark)) {
      Files.createFile(mark);
    } else if (wanted == LevelDbLibrary.NATIVE && Files.exists(mark)) {
      log.warn(
          "{} was written by the Java port of LevelDB: continuing with the Java port", directory);
      return LevelDbLibrary.JAVA;
    }
    return wanted;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    gate.enter();
    try {
      return StoreKeys.isCounter(key) ? counters.get(key, () -> read(key)) : read(key);
    } catch (RuntimeException e) {
      throw judged(e);
    } finally {
      gate.leave();
    }
  }

  private Optional<byte[]> read(byte[] key) {
    return read(key, new ReadOptions());
  }

  private Optional<byte[]> read(byte[] key, ReadOptions options) {
    return JavaPortIterator.retrying(
        () -> Optional.ofNullable(db.get(key, options.verifyChecksums(true))));
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    return scan(range, new ReadOptions());
  }

  /** A consistent view of the present state, which must be closed. */
  public LevelDbSnapshot snapshot() {
    gate.enter();
    try {
      return new LevelDbSnapshot(this, db.getSnapshot(), gate);
    } catch (RuntimeException | Error e) {
      gate.leave();
      throw e;
    }
  }

  Optional<byte[]> get(byte[] key, ReadOptions options) {
    gate.enter();
    try {
      return read(key, options);
    } catch (RuntimeException e) {
      throw judged(e);
    } finally {
      gate.leave();
    }
  }

  KeyValueScan scan(KeyRange range, ReadOptions options) {
    gate.enter();
    DBIterator iterator;
    try {
      options.fillCache(false).verifyChecksums(true);
      if (db instanceof DbImpl) {
        return new LevelDbScan(new JavaPortIterator(db, options, range), range, gate, this::judged);
      }
      iterator = db.iterator(options);
    } catch (RuntimeException | Error e) {
      gate.leave();
      throw e;
    }
    return LevelDbScan.seeking(iterator, range, gate, this::judged);
  }

  /** What a failure of LevelDB is: damage is told, and has its own name. */
  private RuntimeException judged(RuntimeException failure) {
    if (!DamagedReplicaException.isLevelDbCorruption(failure)) {
      return failure;
    }
    String damage = directory + " is damaged: " + failure.getMessage();
    onDamage.accept(damage);
    return new DamagedReplicaException(damage, failure);
  }

  /** About how many bytes of a range are in tables; what is still in memory does not count. */
  public long approximateBytes(KeyRange range) {
    gate.enter();
    try {
      return db.getApproximateSizes(new Range(range.from(), range.to()))[0];
    } finally {
      gate.leave();
    }
  }

  /** About how many bytes are not in tables yet. */
  public synchronized long bufferedBytes() {
    return memory.bytes();
  }

  /** The last entry applied; empty: none yet. */
  public Optional<TermIndex> applied() {
    return applied(this);
  }

  /** The same for a snapshot. */
  public static Optional<TermIndex> applied(ReplicaReader pairs) {
    return pairs
        .get(StoreKeys.applied())
        .map(ByteBuffer::wrap)
        .map(value -> TermIndex.valueOf(value.getLong(), value.getLong()));
  }

  /** Starts the changes of one entry. */
  public LevelDbBatch newChanges() {
    return new LevelDbBatch(db.createWriteBatch());
  }

  /** Applies changes, and in the same batch says which entry they were. */
  public void apply(TermIndex entry, LevelDbBatch changes) {
    changes.put(StoreKeys.applied(), appliedValue(entry));
    write(changes);
  }

  /** Writes changes atomically, and closes the batch. */
  public void write(LevelDbBatch changes) {
    write(changes, false);
  }

  /** Sets what runs before each synced write, and so before any pair can get into a table. */
  public synchronized void beforeSync(SyncHook hook) {
    beforeSync = hook;
  }

  /** Makes all writes so far durable. */
  public void sync() throws IOException {
    sync(newChanges());
  }

  /** Writes changes, and makes them and all earlier writes durable. */
  public void sync(LevelDbBatch changes) throws IOException {
    // The Java port ignores an empty batch.
    changes.delete(StoreKeys.unused());
    write(changes, true);
    // Earlier logs were synced before this one began, but its name may not be on the disk yet.
    force(directory);
  }

  private void write(LevelDbBatch changes, boolean mustSync) {
    try (WriteBatch batch = changes.batch()) {
      gate.enter();
      try {
        writeInOrder(changes, mustSync);
      } finally {
        gate.leave();
      }
    } catch (IOException e) {
      throw new StoreException("cannot write to " + directory, e);
    } catch (RuntimeException e) {
      throw judged(e);
    }
  }

  /**
   * Writes, such that LevelDB never begins another log while the one so far is not on the disk.
   * Left to itself it does, and a power cut may then leave the new one and not all of the old:
   * changes with a hole before them, which nobody would notice. This way what a power cut leaves is
   * always all changes up to some entry.
   *
   * <p>LevelDB begins another log at the start of a write, when what it holds in memory has
   * outgrown its buffer. From when that may be so until it was seen to happen, writes are synced.
   */
  private synchronized void writeInOrder(LevelDbBatch changes, boolean mustSync)
      throws IOException {
    ImmutableIntArray sizes = changes.sizes();
    memory.add(sizes);
    synced = mustSync || syncsEveryWrite || syncsNextWrite || memory.bytes() > writeBufferBytes;
    syncsNextWrite = false;
    if (synced) {
      beforeSync.run();
    }
    counters.write(
        changes.counters(), () -> db.write(changes.batch(), new WriteOptions().sync(synced)));
    rotation.countWrite();
    if (synced && rotation.hasRotated()) {
      memory.clear();
      memory.add(sizes);
    }
  }

  /** Makes a durable copy in a new directory of the same file system. Writes wait meanwhile. */
  public synchronized void checkpoint(Path target) throws IOException {
    gate.enter();
    try {
      new LevelDbCheckpoint(directory, target).make();
    } finally {
      gate.leave();
    }
  }

  /** Frees the space of deleted pairs in a range. Blocks until that is done; one at a time. */
  public void compact(KeyRange range) throws IOException {
    gate.enter();
    try {
      // LevelDB begins a new log for it, at a moment of its own choosing.
      setSyncsEveryWrite(true);
      sync();
      db.compactRange(range.from(), range.to());
    } catch (UnsupportedOperationException e) {
      log.debug("{}: the Java port frees the space during its regular compactions", directory, e);
    } catch (RuntimeException e) {
      throw judged(e);
    } finally {
      setSyncsEveryWrite(false);
      gate.leave();
    }
  }

  private synchronized void setSyncsEveryWrite(boolean isOn) {
    syncsEveryWrite = isOn;
    syncsNextWrite = true;
  }

  /** Fails with {@link ClosedReplicaException} once it is being closed. */
  public void requireOpen() {
    gate.enter();
    gate.leave();
  }

  /** Whether the current log is wholly on the disk. */
  synchronized boolean isSynced() {
    return synced;
  }

  /**
   * Writes pairs into a database that is being filled from another replica. Nothing is durable, or
   * may be written otherwise, before {@link #finishLoading}.
   */
  public void load(List<SnapshotPair> pairs) throws IOException {
    gate.enter();
    try (WriteBatch batch = db.createWriteBatch()) {
      LevelDbBatch changes = new LevelDbBatch(batch);
      pairs.forEach(
          pair -> changes.put(pair.getKey().toByteArray(), pair.getValue().toByteArray()));
      counters.write(changes.counters(), () -> db.write(batch, new WriteOptions().sync(false)));
    } finally {
      gate.leave();
    }
  }

  /**
   * Makes all that was loaded durable. A synced write covers only LevelDB's current log; what is in
   * the one before it may be waiting to become a table, so every log and manifest is forced.
   */
  public void finishLoading() throws IOException {
    gate.enter();
    try {
      db.delete(StoreKeys.unused(), new WriteOptions().sync(true));
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(directory, "{*.log,MANIFEST-*,CURRENT}")) {
        for (Path file : files) {
          force(file);
        }
      }
      force(directory);
    } finally {
      gate.leave();
    }
  }

  static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (java.nio.file.NoSuchFileException e) {
      // LevelDB deletes a log as soon as the table made of it is synced.
      log.debug("{} is gone", path);
    }
  }

  private static byte[] appliedValue(TermIndex entry) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(entry.getTerm())
        .putLong(entry.getIndex())
        .array();
  }

  /**
   * Lets nobody read or write any more, and closes it behind the last who does. Waits for that, but
   * not for long; {@link #closed} tells when it was. May be called twice.
   */
  @Override
  public void close() throws IOException {
    if (!isClosing.compareAndSet(false, true)) {
      return;
    }
    gate.close(this::closeFiles);
    awaitClosed();
  }

  private void awaitClosed() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_SECONDS);
    boolean interrupted = false;
    try {
      while (!closed.isDone()) {
        try {
          closed.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      closed.join();
    } catch (TimeoutException e) {
      log.warn("{} is still being read: it will be closed after the last reader", directory);
    } catch (ExecutionException | CompletionException e) {
      throw new IOException(directory + " did not close cleanly", e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void closeFiles() {
    try {
      rotation.close();
      db.close();
      closed.complete(null);
    } catch (IOException | RuntimeException e) {
      closed.completeExceptionally(e);
    }
  }

  /** Completes when its files are closed and another may open them. */
  public CompletionStage<Void> closed() {
    return closed;
  }
}
