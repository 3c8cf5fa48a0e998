package dev.staffetta.store.leveldb;

import com.google.common.io.Closer;
import dev.staffetta.store.disk.DamagedReplicaException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the keys for which LevelDB returns an old version, or may do so after a compaction.
 *
 * <p>A lookup stops at the first sorted run that has the key, so that run must have its newest
 * version. After a compaction under a snapshot, a key's versions can lie in two neighbouring tables
 * of a run. The next compaction may then move or drop the newer one alone (LevelDB issues 320 and
 * 887). This merges all tables of a closed database, and reports both states.
 */
final class StaleKeyFinder {
  private static final Logger log = LoggerFactory.getLogger(StaleKeyFinder.class);
  private static final Comparator<SortedRun> BY_KEY_THEN_LOOKUP_ORDER =
      Comparator.comparing((SortedRun run) -> run.entry.key(), StaleKeyFinder::compareKeys)
          .thenComparingInt(run -> run.lookupOrder);

  private StaleKeyFinder() {}

  /**
   * Passes on the newest version that the tables have of each such key. A damaged table is skipped
   * from the damage on: a single node serves what it can read, and in a cluster the comparison
   * rebuilds the replica.
   */
  static void find(Path directory, LevelDbManifest manifest, Consumer<TableReader.Entry> found)
      throws IOException {
    List<LevelDbManifest.Table> damaged = new ArrayList<>();
    try (Closer closer = Closer.create()) {
      PriorityQueue<SortedRun> runs = new PriorityQueue<>(BY_KEY_THEN_LOOKUP_ORDER);
      for (List<LevelDbManifest.Table> tables : manifest.sortedRuns()) {
        SortedRun run =
            closer.register(new SortedRun(directory, tables, runs.size(), damaged::add));
        if (run.advance()) {
          runs.add(run);
        }
      }
      while (!runs.isEmpty()) {
        // The newest version may be in the part of a table that was skipped.
        checkNextKey(runs)
            .filter(
                entry ->
                    damaged.stream()
                        .noneMatch(table -> table.mayContain(LevelDbFormat.copyOf(entry.key()))))
            .ifPresent(found);
      }
    }
  }

  private static Optional<TableReader.Entry> checkNextKey(PriorityQueue<SortedRun> runs)
      throws IOException {
    SortedRun first = runs.element();
    int firstOrder = first.lookupOrder;
    long firstTable = first.table.number();
    TableReader.Entry newest = first.entry;
    boolean isAtRisk = false;
    while (!runs.isEmpty() && runs.element().entry.key().equals(newest.key())) {
      SortedRun run = runs.remove();
      isAtRisk |= run.lookupOrder == firstOrder && run.table.number() != firstTable;
      if (run.entry.sequenceNumber() > newest.sequenceNumber()) {
        newest = run.entry;
        isAtRisk = true;
      }
      if (run.advance()) {
        runs.add(run);
      }
    }
    return isAtRisk ? Optional.of(newest) : Optional.empty();
  }

  private static int compareKeys(ByteBuffer left, ByteBuffer right) {
    int at = left.mismatch(right);
    return at < 0 || at == left.limit() || at == right.limit()
        ? left.limit() - right.limit()
        : Byte.compareUnsigned(left.get(at), right.get(at));
  }

  /** A position in a sequence of tables, of which one is open at a time. */
  private static final class SortedRun implements Closeable {
    private final Path directory;
    private final Iterator<LevelDbManifest.Table> tables;
    private final int lookupOrder;
    private final Consumer<LevelDbManifest.Table> onDamage;
    private Optional<TableReader> reader = Optional.empty();
    private LevelDbManifest.Table table;
    private TableReader.Entry entry;

    SortedRun(
        Path directory,
        List<LevelDbManifest.Table> tables,
        int lookupOrder,
        Consumer<LevelDbManifest.Table> onDamage) {
      this.onDamage = onDamage;
      this.directory = directory;
      this.tables = tables.iterator();
      this.lookupOrder = lookupOrder;
    }

    boolean advance() throws IOException {
      while (reader.isPresent() || tables.hasNext()) {
        try {
          if (reader.isEmpty()) {
            openNextTable();
          }
          Optional<TableReader.Entry> next = reader.orElseThrow().next();
          if (next.isPresent()) {
            entry = next.get();
            return true;
          }
        } catch (DamagedReplicaException e) {
          log.error("Cannot check a table: {}. Run 'staffetta store verify'", e.getMessage());
          onDamage.accept(table);
        }
        close();
      }
      return false;
    }

    private void openNextTable() throws IOException {
      table = tables.next();
      Path file = LevelDbFiles.table(directory, table.number());
      if (Files.notExists(file)) {
        throw new DamagedReplicaException(file + " is missing");
      }
      reader = Optional.of(new TableReader(file));
    }

    @Override
    public void close() throws IOException {
      if (reader.isPresent()) {
        reader.get().close();
        reader = Optional.empty();
      }
    }
  }
}
