package dev.staffetta.store.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares each library with a sorted map under writes, open views, compactions, crashes and
 * reopening. {@code -Dleveldb.seeds=N} runs more seeds. The seed fixes the operations, but not the
 * timing of LevelDB's background compactions.
 */
class LevelDbModelTest {
  private static final int KEYS = 600;
  private static final int ROUNDS = 7;
  private static final int PHASES_PER_ROUND = 3;
  private static final int KEYS_PER_PHASE = 70;

  /** Large, so that the versions of one key often cross the end of a 2 MB table. */
  private static final int MAX_VALUE_BYTES = 40_000;

  private record View(LevelDbSnapshot snapshot, NavigableMap<Integer, byte[]> expected) {}

  @TempDir Path root;

  private final NavigableMap<Integer, byte[]> model = new TreeMap<>();
  private final Deque<View> views = new ArrayDeque<>();
  private Random random;

  static Stream<Arguments> runs() {
    List<List<LevelDbLibrary>> rotations = new ArrayList<>();
    Stream.of(LevelDbLibrary.values()).map(List::of).forEach(rotations::add);
    rotations.add(List.copyOf(EnumSet.complementOf(EnumSet.of(LevelDbLibrary.JAVA))));
    return IntStream.rangeClosed(1, Integer.getInteger("leveldb.seeds", 1))
        .boxed()
        .flatMap(seed -> rotations.stream().map(libraries -> Arguments.of(seed, libraries)));
  }

  @ParameterizedTest(name = "seed {0}, opened in turn by {1}")
  @MethodSource("runs")
  void theDatabaseAndItsViewsMatchASortedMap(int seed, List<LevelDbLibrary> libraries)
      throws IOException {
    random = new Random(seed);
    Set<Integer> usedLevels = new HashSet<>();
    Path directory = root.resolve("db");
    for (int round = 0; round < ROUNDS; round++) {
      try (LevelDbStore store =
          TestLibraries.open(libraries.get(round % libraries.size()), directory)) {
        assertLookupsMatch(store);
        runRound(store);
        if (random.nextBoolean()) {
          // A checkpoint is what a killed process would leave.
          directory = root.resolve("db" + round);
          store.checkpoint(directory);
        }
      }
      usedLevels.addAll(TestManifests.pushLevelsDown(directory));
    }
    assertThat(usedLevels).hasSize(TestManifests.LAST_LEVEL + 1);
  }

  private void runRound(LevelDbStore store) throws IOException {
    try {
      for (int phase = 0; phase < PHASES_PER_ROUND; phase++) {
        views.add(new View(store.snapshot(), new TreeMap<>(model)));
        write(store);
        compactSome(store);
        assertScansMatch(views.element().snapshot(), views.element().expected());
        if (random.nextInt(3) == 0) {
          views.remove().snapshot().close();
        }
      }
    } finally {
      views.forEach(view -> view.snapshot().close());
      views.clear();
    }
    compactSome(store);
    assertScansMatch(store, model);
  }

  /** Gives keys several versions each, the last of which may be a deletion. */
  private void write(LevelDbStore store) {
    for (int i = 0; i < KEYS_PER_PHASE; i++) {
      int key = random.nextInt(KEYS);
      for (int versions = 1 + random.nextInt(4); versions > 0; versions--) {
        LevelDbBatch changes = store.newChanges();
        change(changes, key);
        if (random.nextInt(8) == 0) {
          change(changes, random.nextInt(KEYS));
        }
        store.write(changes);
      }
    }
    assertLookupsMatch(store);
  }

  private void change(LevelDbBatch changes, int key) {
    if (random.nextInt(5) == 0) {
      changes.delete(key(key));
      model.remove(key);
    } else {
      byte[] value = new byte[random.nextInt(10) == 0 ? 0 : random.nextInt(MAX_VALUE_BYTES)];
      random.nextBytes(value);
      changes.put(key(key), value);
      model.put(key, value);
    }
  }

  private void compactSome(LevelDbStore store) throws IOException {
    int from = random.nextInt(KEYS);
    store.compact(new KeyRange(key(from), key(from + 1 + random.nextInt(KEYS / 10))));
    assertLookupsMatch(store);
  }

  private void assertLookupsMatch(LevelDbStore store) {
    IntStream.range(0, KEYS).forEach(key -> assertLookup(store, key, model));
  }

  private static void assertLookup(ReplicaReader reader, int key, Map<Integer, byte[]> expected) {
    assertThat(Arrays.equals(reader.get(key(key)).orElse(null), expected.get(key)))
        .as("key %d has its last value", key)
        .isTrue();
  }

  /** Interleaves a scan of all keys with a second scan and with lookups. */
  private void assertScansMatch(ReplicaReader reader, NavigableMap<Integer, byte[]> expected) {
    int from = random.nextInt(KEYS);
    int to = from + random.nextInt(KEYS / 20);
    try (KeyValueScan all = reader.scan(new KeyRange(key(0), key(KEYS)));
        KeyValueScan part = reader.scan(new KeyRange(key(from), key(to)))) {
      var restOfAll = expected.entrySet().iterator();
      var restOfPart = expected.subMap(from, to).entrySet().iterator();
      while (restOfAll.hasNext() || restOfPart.hasNext()) {
        assertLookup(reader, random.nextInt(KEYS), expected);
        for (int steps = random.nextInt(40); steps > 0; steps--) {
          assertNext(all, restOfAll);
        }
        assertNext(part, restOfPart);
      }
      assertNext(all, restOfAll);
      assertNext(part, restOfPart);
    }
  }

  private static void assertNext(KeyValueScan scan, Iterator<Map.Entry<Integer, byte[]>> expected) {
    assertThat(scan.hasNext()).as("the scan has more keys").isEqualTo(expected.hasNext());
    if (expected.hasNext()) {
      KeyValueScan.Pair pair = scan.next();
      Map.Entry<Integer, byte[]> entry = expected.next();
      assertThat(pair.key()).isEqualTo(key(entry.getKey()));
      assertThat(Arrays.equals(pair.value(), entry.getValue()))
          .as("key %d has its last value in a scan", entry.getKey())
          .isTrue();
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(5).put((byte) 0x80).putInt(number).array();
  }
}
