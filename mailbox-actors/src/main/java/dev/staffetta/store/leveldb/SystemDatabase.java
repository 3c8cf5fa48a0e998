package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.leveldb.SystemLibrary.Function;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Optional;
import org.iq80.leveldb.DBException;

/** A database of the operating system's LevelDB. */
final class SystemDatabase implements Database {
  private final SystemLibrary library;

  // Addresses of the library's objects, all freed by close().
  private final long cache;
  private final long db;
  private final long getOptions;
  private final long scanOptions;
  private final long syncedWriteOptions;
  private final long unsyncedWriteOptions;

  SystemDatabase(SystemLibrary library, Path directory, LevelDbStore.OpenOptions options)
      throws IOException {
    this.library = library;
    this.cache = library.call(Function.CACHE_CREATE_LRU, options.cacheBytes());
    try {
      this.db = open(directory, options);
    } catch (DBException e) {
      library.call(Function.CACHE_DESTROY, cache);
      throw new IOException(e.getMessage(), e);
    }
    this.getOptions = readOptions(true);
    this.scanOptions = readOptions(false);
    this.unsyncedWriteOptions = library.call(Function.WRITEOPTIONS_CREATE);
    this.syncedWriteOptions = library.call(Function.WRITEOPTIONS_CREATE);
    library.call(Function.WRITEOPTIONS_SET_SYNC, syncedWriteOptions, 1);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    try (NativeArguments memory = new NativeArguments()) {
      long length = memory.variable(0);
      long error = memory.variable(0);
      long value =
          library.call(Function.GET, db, getOptions, memory.copyOf(key), key.length, length, error);
      throwIfSet(error);
      if (value == 0) {
        return Optional.empty();
      }
      try {
        return Optional.of(NativeArguments.bytesAt(value, NativeArguments.valueOf(length)));
      } finally {
        library.call(Function.FREE, value);
      }
    }
  }

  @Override
  public Cursor cursor() {
    return new IteratorCursor();
  }

  @Override
  public void write(LevelDbBatch changes, boolean sync) {
    long batch = library.call(Function.WRITEBATCH_CREATE);
    try (NativeArguments memory = new NativeArguments()) {
      changes.forEach(
          (key, value) ->
              library.call(
                  Function.WRITEBATCH_PUT,
                  batch,
                  memory.copyOf(key),
                  key.length,
                  memory.copyOf(value),
                  value.length),
          key -> library.call(Function.WRITEBATCH_DELETE, batch, memory.copyOf(key), key.length));
      long error = memory.variable(0);
      library.call(
          Function.WRITE, db, sync ? syncedWriteOptions : unsyncedWriteOptions, batch, error);
      throwIfSet(error);
    } finally {
      library.call(Function.WRITEBATCH_DESTROY, batch);
    }
  }

  @Override
  public long approximateBytes(KeyRange range) {
    try (NativeArguments memory = new NativeArguments()) {
      long size = memory.variable(0);
      // The function takes arrays, here of one range.
      library.call(
          Function.APPROXIMATE_SIZES,
          db,
          1,
          memory.variable(memory.copyOf(range.from())),
          memory.variable(range.from().length),
          memory.variable(memory.copyOf(range.to())),
          memory.variable(range.to().length),
          size);
      return NativeArguments.valueOf(size);
    }
  }

  @Override
  public void compact(KeyRange range) {
    try (NativeArguments memory = new NativeArguments()) {
      library.call(
          Function.COMPACT_RANGE,
          db,
          memory.copyOf(range.from()),
          range.from().length,
          memory.copyOf(range.to()),
          range.to().length);
    }
  }

  @Override
  public void close() {
    library.call(Function.CLOSE, db);
    library.call(Function.CACHE_DESTROY, cache);
    library.call(Function.READOPTIONS_DESTROY, getOptions);
    library.call(Function.READOPTIONS_DESTROY, scanOptions);
    library.call(Function.WRITEOPTIONS_DESTROY, syncedWriteOptions);
    library.call(Function.WRITEOPTIONS_DESTROY, unsyncedWriteOptions);
  }

  private long open(Path directory, LevelDbStore.OpenOptions wanted) {
    long options = library.call(Function.OPTIONS_CREATE);
    try (NativeArguments memory = new NativeArguments()) {
      library.call(Function.OPTIONS_SET_CREATE_IF_MISSING, options, 1);
      library.call(Function.OPTIONS_SET_PARANOID_CHECKS, options, 1);
      library.call(Function.OPTIONS_SET_WRITE_BUFFER_SIZE, options, wanted.writeBufferBytes());
      library.call(Function.OPTIONS_SET_MAX_OPEN_FILES, options, wanted.maxOpenFiles());
      library.call(Function.OPTIONS_SET_CACHE, options, cache);
      library.call(Function.OPTIONS_SET_COMPRESSION, options, wanted.compression() ? 1 : 0);
      // The encoding in which Java itself passes file names to the operating system.
      Charset encoding = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
      long name = memory.copyOf(directory.toAbsolutePath().toString().getBytes(encoding));
      long error = memory.variable(0);
      long opened = library.call(Function.OPEN, options, name, error);
      throwIfSet(error);
      return opened;
    } finally {
      library.call(Function.OPTIONS_DESTROY, options);
    }
  }

  private long readOptions(boolean fillsCache) {
    long options = library.call(Function.READOPTIONS_CREATE);
    library.call(Function.READOPTIONS_SET_VERIFY_CHECKSUMS, options, 1);
    library.call(Function.READOPTIONS_SET_FILL_CACHE, options, fillsCache ? 1 : 0);
    return options;
  }

  /** Throws the message that a function has stored in an error variable, and resets that. */
  private void throwIfSet(long error) {
    long message = NativeArguments.valueOf(error);
    if (message != 0) {
      String text = NativeArguments.stringAt(message);
      library.call(Function.FREE, message);
      NativeArguments.reset(error);
      throw new DBException(text);
    }
  }

  private final class IteratorCursor implements Cursor {
    private final NativeArguments variables = new NativeArguments();
    private final long length = variables.variable(0);
    private final long error = variables.variable(0);
    private final long iterator = library.call(Function.CREATE_ITERATOR, db, scanOptions);

    @Override
    public Optional<KeyValueScan.Pair> seek(byte[] key) {
      try (NativeArguments memory = new NativeArguments()) {
        library.call(Function.ITER_SEEK, iterator, memory.copyOf(key), key.length);
      }
      return current();
    }

    @Override
    public Optional<KeyValueScan.Pair> next() {
      library.call(Function.ITER_NEXT, iterator);
      return current();
    }

    @Override
    public void close() {
      library.call(Function.ITER_DESTROY, iterator);
      variables.close();
    }

    private Optional<KeyValueScan.Pair> current() {
      // An iterator skips a damaged block and stays valid, so this is checked at every step.
      library.call(Function.ITER_GET_ERROR, iterator, error);
      throwIfSet(error);
      return (byte) library.call(Function.ITER_VALID, iterator) == 0
          ? Optional.empty()
          : Optional.of(new KeyValueScan.Pair(read(Function.ITER_KEY), read(Function.ITER_VALUE)));
    }

    private byte[] read(Function keyOrValue) {
      long address = library.call(keyOrValue, iterator, length);
      return NativeArguments.bytesAt(address, NativeArguments.valueOf(length));
    }
  }
}
