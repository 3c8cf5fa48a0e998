package dev.staffetta.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import dev.staffetta.abuse.AbuseTables;
import dev.staffetta.abuse.hold.HoldTables;
import dev.staffetta.account.oidc.OidcTables;
import dev.staffetta.certificate.CertificateTables;
import dev.staffetta.deliverability.DeliverabilityTables;
import dev.staffetta.domain.BrandingTables;
import dev.staffetta.domain.alias.AliasTables;
import dev.staffetta.domain.plan.PlanTables;
import dev.staffetta.emailindex.EmailIndexTables;
import dev.staffetta.fulltext.TextIndexTables;
import dev.staffetta.inbound.quarantine.QuarantineTables;
import dev.staffetta.inbound.spamtraining.SpamPoolTables;
import dev.staffetta.limits.LimitTables;
import dev.staffetta.relay.QueueTables;
import dev.staffetta.relay.pool.AddressPoolTables;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.upgrade.UpgradeTables;
import dev.staffetta.webhook.WebhookTables;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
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
      Stream.of(
              AbuseTables.ALL,
              HoldTables.ALL,
              OidcTables.ALL,
              CertificateTables.ALL,
              DeliverabilityTables.ALL,
              BrandingTables.ALL,
              AliasTables.ALL,
              PlanTables.ALL,
              EmailIndexTables.ALL,
              TextIndexTables.ALL,
              QuarantineTables.ALL,
              SpamPoolTables.ALL,
              LimitTables.ALL,
              QueueTables.ALL,
              AddressPoolTables.ALL,
              UpgradeTables.ALL,
              WebhookTables.ALL)
          .flatMap(List::stream)
          .collect(Collectors.toMap(Table::name, table -> table));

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
    assertThat(table.encode(row.key())).as(table.name()).isEqualTo(golden.pair().key());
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
