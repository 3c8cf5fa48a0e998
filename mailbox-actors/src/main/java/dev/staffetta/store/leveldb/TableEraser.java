package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.leveldb.LevelDbManifest.Table;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes deleted and overwritten pairs from the files of a LevelDB, by compacting all of it, a
 * slice at a time. Its methods block.
 *
 * <p>LevelDB merges the upper levels into the deepest, but leaves alone a table there that nothing
 * above overlaps. Such a table may have come straight from memory, with all versions of its keys.
 * So one key in the range of each old table is written again first.
 */
public final class TableEraser {
  /** Some 32 MB. Writes are synced during a compaction, so it must be short. */
  private static final int TABLES_PER_SLICE = 16;

  private static final byte[] FIRST_KEY = StoreKeys.applied();
  private static final byte[] END = StoreKeys.all().to();
  private static final Comparator<byte[]> KEY_ORDER = Arrays::compareUnsigned;

  private final LevelDbStore database;
  private final Path directory;
  private final int tablesPerSlice;

  public TableEraser(LevelDbStore database) {
    this(database, TABLES_PER_SLICE);
  }

  TableEraser(LevelDbStore database, int tablesPerSlice) {
    this.tablesPerSlice = tablesPerSlice;
    this.database = database;
    this.directory = database.directory();
  }

  /** The Java port cannot compact on request. */
  public boolean isSupported() {
    return !LevelDbStore.isOfJavaPort(directory);
  }

  /** Turns the write-ahead log into a table, and returns the highest number of any table. */
  public long flush() throws IOException {
    database.compact(new KeyRange(END, END));
    return LevelDbFiles.tables(directory).stream().mapToLong(LevelDbFiles::number).max().orElse(0);
  }

  /**
   * Compacts the slice that begins at a key, and returns where the next one begins.
   *
   * @param cursor empty for the first slice
   * @param lastOldTable what {@link #flush} returned before the first slice
   */
  public Optional<byte[]> compactSlice(byte[] cursor, long lastOldTable, Throttle throttle)
      throws IOException {
    byte[] from = cursor.length == 0 ? FIRST_KEY : cursor;
    Optional<byte[]> next =
        tables().stream()
            .map(TableEraser::lastKey)
            .filter(key -> KEY_ORDER.compare(key, from) > 0)
            .sorted(KEY_ORDER)
            .skip(tablesPerSlice - 1L)
            .findFirst();
    KeyRange slice = new KeyRange(from, next.orElse(END));
    long bytes = database.approximateBytes(slice);
    List<Table> tables = tablesIn(slice);
    for (Table table : tables) {
      if (table.number() <= lastOldTable) {
        database.rewrite(KEY_ORDER.compare(firstKey(table), from) > 0 ? firstKey(table) : from);
      }
    }
    // LevelDB's own compactions may move old versions to a new level meanwhile.
    int depth;
    do {
      depth = depth(tables);
      database.compact(slice);
      tables = tablesIn(slice);
    } while (depth(tables) > depth);
    throttle.acquire(bytes);
    return next;
  }

  /** Whether open views hold more than a slice of replaced tables. Each slice would add to them. */
  public boolean isHeldByViews() throws IOException {
    if (replacedTables(Long.MAX_VALUE) <= tablesPerSlice) {
      return false;
    }
    // LevelDB looks for unused files only after a flush or a compaction.
    flush();
    return replacedTables(Long.MAX_VALUE) > tablesPerSlice;
  }

  /**
   * Deletes the tables that the compaction has replaced, and LevelDB's diagnostic log, which quotes
   * keys.
   *
   * @param lastTable what {@link #flush} returned after the last slice
   * @return false if an open view still holds such a table
   */
  public boolean deleteReplacedFiles(long lastTable) throws IOException {
    if (replacedTables(lastTable) > 0) {
      flush();
    }
    Files.deleteIfExists(directory.resolve("LOG.old"));
    if (Files.exists(directory.resolve("LOG"))) {
      try (FileChannel log = FileChannel.open(directory.resolve("LOG"), StandardOpenOption.WRITE)) {
        log.truncate(0);
      }
    }
    return replacedTables(lastTable) == 0;
  }

  private long replacedTables(long lastTable) throws IOException {
    Set<Long> live = tables().stream().map(Table::number).collect(Collectors.toSet());
    return LevelDbFiles.tables(directory).stream()
        .map(LevelDbFiles::number)
        .filter(number -> number <= lastTable && !live.contains(number))
        .count();
  }

  private List<Table> tables() throws IOException {
    return LevelDbManifest.current(directory).orElseThrow().tables();
  }

  /** For LevelDB, the end of a range is part of it. */
  private List<Table> tablesIn(KeyRange slice) throws IOException {
    return tables().stream()
        .filter(table -> KEY_ORDER.compare(firstKey(table), slice.to()) <= 0)
        .filter(table -> KEY_ORDER.compare(lastKey(table), slice.from()) >= 0)
        .toList();
  }

  /** A compaction always reaches level 1. */
  private static int depth(List<Table> tables) {
    return tables.stream().mapToInt(Table::level).reduce(1, Math::max);
  }

  private static byte[] firstKey(Table table) {
    return table.firstKey().getUserKey().getBytes();
  }

  private static byte[] lastKey(Table table) {
    return table.lastKey().getUserKey().getBytes();
  }
}
