package dev.staffetta.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import dev.staffetta.admin.feature.FeatureModules;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables read and write the bytes that earlier releases stored. */
class GoldenRowsTest {
  private static final Map<String, Table<?, ?>> TABLES =
      FeatureModules.load().tables().stream()
          .collect(Collectors.toMap(Table::name, table -> table));

  /** The table leaves out the end of its keys: a zero byte and a number. */
  private static final String READ_BY_PREFIX = "content references";

  private record Golden(String table, String key, String meaning, Optional<String> value) {
    Pair pair() {
      return new Pair(bytes(key), bytes(value.orElse("")));
    }
  }

  @Test
  void everyTableHasAGoldenRow() throws IOException {
    assertThat(goldenRows()).extracting(Golden::table).hasSameElementsAs(TABLES.keySet());
  }

  @Test
  void eachGoldenRowIsReadAndWrittenUnchanged() throws IOException {
    goldenRows().forEach(golden -> assertUnchanged(TABLES.get(golden.table()), golden));
  }

  @Test
  void aHoldHasTheIndexEntriesOfEarlierReleases() throws IOException {
    Map<String, Golden> rows = new HashMap<>();
    goldenRows().forEach(golden -> rows.put(golden.table(), golden));

    assertThat(indexKeys(TABLES.get("holds"), rows.get("holds")))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(
                    "holds by domain", "holds that stop mail", "pending holds", "senders by status")
                .map(index -> bytes(rows.get(index).key()))
                .toList());
  }

  private static <K, V> void assertUnchanged(Table<K, V> table, Golden golden) {
    Row<K, V> row = table.row(golden.pair());
    assertThat(partsOf(row.key())).as(table.name()).contains(golden.meaning());
    byte[] stored = golden.pair().key();
    int length = stored.length - (table.name().equals(READ_BY_PREFIX) ? 1 + Long.BYTES : 0);
    assertThat(table.encode(row.key())).as(table.name()).isEqualTo(Arrays.copyOf(stored, length));
    if (golden.value().isPresent()) {
      assertThat(table.encodeValue(row.value().orElseThrow()))
          .as(table.name())
          .isEqualTo(golden.pair().value());
    }
  }

  private static <K, V> List<byte[]> indexKeys(Table<K, V> table, Golden golden) {
    Row<K, V> row = table.row(golden.pair());
    WriteBatch.Builder batch = WriteBatch.builder();
    table.indexEntries(row.key(), row.value().orElseThrow()).forEach(entry -> entry.addTo(batch));
    return batch.build().changedKeys();
  }

  /** The components of nested records, without their names. */
  private static String partsOf(Object key) {
    return key.toString().replaceAll("\\w+\\[|\\w+=|[\\],]", "");
  }

  private static List<Golden> goldenRows() throws IOException {
    return Resources.readLines(Resources.getResource("golden-rows.txt"), StandardCharsets.US_ASCII)
        .stream()
        .filter(line -> !line.startsWith("#"))
        .map(Splitter.on(" | ")::splitToList)
        .map(
            cells ->
                new Golden(
                    cells.get(0), cells.get(1), cells.get(2), cells.stream().skip(3).findFirst()))
        .toList();
  }

  private static byte[] bytes(String escaped) {
    return URLDecoder.decode(escaped.replace("+", "%2b"), StandardCharsets.ISO_8859_1)
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
