package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Range;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;

/** A database of LevelDB JNI or the Java port, which share one Java API. */
class BundledDatabase implements Database {
  private final DB db;

  BundledDatabase(DBFactory factory, Path directory, LevelDbStore.OpenOptions options)
      throws IOException {
    this.db =
        factory.open(
            directory.toFile(),
            new Options()
                .createIfMissing(true)
                .paranoidChecks(true)
                .verifyChecksums(true)
                .writeBufferSize(options.writeBufferBytes())
                .cacheSize(options.cacheBytes())
                .maxOpenFiles(options.maxOpenFiles())
                .compressionType(
                    options.compression() ? CompressionType.SNAPPY : CompressionType.NONE));
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return Optional.ofNullable(db.get(key, new ReadOptions().verifyChecksums(true)));
  }

  @Override
  public Cursor cursor() {
    return new IteratorCursor(
        db.iterator(new ReadOptions().fillCache(false).verifyChecksums(true)));
  }

  @Override
  public void write(LevelDbBatch changes, boolean sync) {
    try (WriteBatch batch = db.createWriteBatch()) {
      changes.forEach(batch::put, batch::delete);
      db.write(batch, new WriteOptions().sync(sync));
    } catch (IOException e) {
      throw new DBException(e);
    }
  }

  @Override
  public long approximateBytes(KeyRange range) {
    return db.getApproximateSizes(new Range(range.from(), range.to()))[0];
  }

  @Override
  public void compact(KeyRange range) {
    db.compactRange(range.from(), range.to());
  }

  @Override
  public void close() throws IOException {
    db.close();
  }

  private static final class IteratorCursor implements Cursor {
    private final DBIterator iterator;

    /** A seek does not advance the iterator, which may have to skip many deleted keys for that. */
    private boolean hasPeeked;

    IteratorCursor(DBIterator iterator) {
      this.iterator = iterator;
    }

    @Override
    public Optional<KeyValueScan.Pair> seek(byte[] key) {
      iterator.seek(key);
      hasPeeked = iterator.hasNext();
      return hasPeeked ? pair(iterator.peekNext()) : Optional.empty();
    }

    @Override
    public Optional<KeyValueScan.Pair> next() {
      if (hasPeeked) {
        hasPeeked = false;
        iterator.next();
      }
      return iterator.hasNext() ? pair(iterator.next()) : Optional.empty();
    }

    @Override
    public void close() throws IOException {
      iterator.close();
    }

    private static Optional<KeyValueScan.Pair> pair(Map.Entry<byte[], byte[]> entry) {
      return Optional.of(new KeyValueScan.Pair(entry.getKey(), entry.getValue()));
    }
  }
}
