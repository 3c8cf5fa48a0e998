package dev.staffetta.store.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import dev.staffetta.store.keys.StoreKeys;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.ReadOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The race in the port is rare, so its failure is injected. */
class JavaPortIteratorTest {
  @TempDir Path directory;

  @Test
  void aScanResumesAtItsSnapshotWhenATableIsGone() throws IOException {
    try (DB db = LevelDbLibrary.JAVA.factory().open(directory.toFile(), new Options())) {
      IntStream.range(0, 20).forEach(i -> db.put(new byte[] {(byte) i}, new byte[] {(byte) i}));
      List<Integer> seen = new ArrayList<>();
      try (JavaPortIterator pairs =
          new JavaPortIterator(losingTables(db), new ReadOptions(), StoreKeys.all())) {
        IntStream.range(0, 20).forEach(i -> db.put(new byte[] {(byte) i}, new byte[] {-1}));
        pairs.forEachRemaining(pair -> seen.add((int) pair.getValue()[0]));
      }
      assertThat(seen).isEqualTo(IntStream.range(0, 20).boxed().toList());
    }
  }

  @Test
  void aTableThatStaysMissingFailsTheRead() {
    assertThatThrownBy(
            () ->
                JavaPortIterator.retrying(
                    () -> {
                      throw tableIsGone();
                    }))
        .hasRootCauseInstanceOf(FileNotFoundException.class);
  }

  /** Every seventh call of an iterator fails, after it has had its effect. */
  private static DB losingTables(DB db) {
    AtomicInteger calls = new AtomicInteger();
    return Reflection.newProxy(
        DB.class,
        (outer, method, arguments) -> {
          Object result = method.invoke(db, arguments);
          if (!(result instanceof DBIterator)) {
            return result;
          }
          return Reflection.newProxy(
              DBIterator.class,
              (inner, step, values) -> {
                Object answer = step.invoke(result, values);
                if (calls.incrementAndGet() % 7 == 0 && !step.getName().equals("close")) {
                  throw tableIsGone();
                }
                return answer;
              });
        });
  }

  private static RuntimeException tableIsGone() {
    return new IllegalStateException("Could not open table 15", new FileNotFoundException());
  }
}
