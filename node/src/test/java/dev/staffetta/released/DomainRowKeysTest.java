package dev.staffetta.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.scim.ScimTables;
import dev.staffetta.migrate.job.MigrationTables;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Table;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables of SCIM and migrations have the keys that release 0.3.0 wrote. */
class DomainRowKeysTest {
  @Test
  void scimRowsKeepTheirKeys() {
    assertThat(keys(ScimTables.ALL, 0xCA))
        .containsExactlyInAnyOrder(
            "account/x", "x", "group/x", "members/x", "group-namesx", "creating-x", "posting/x");
  }

  @Test
  void migrationRowsKeepTheirKeys() {
    assertThat(keys(MigrationTables.ALL, 0xC8))
        .containsExactlyInAnyOrder(
            "migrationx",
            "data/serverx",
            "data/keyx",
            "data/secretx",
            "account/x",
            "data/log/x",
            "data/queue/x",
            "data/count/x",
            "data/status/x");
  }

  /** What follows the domain and its generation in each table's key for the name x. */
  @SuppressWarnings("unchecked")
  private static List<String> keys(List<Table<?, ?>> tables, int prefix) {
    DomainKey key = new DomainGeneration("a.example", 2).key("x");
    String start = (char) prefix + "a.example\0" + "\0".repeat(7) + "\2";
    List<String> keys =
        tables.stream()
            .map(table -> ((Table<DomainKey, ?>) table).encode(key))
            .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
            .toList();
    assertThat(keys).allMatch(text -> text.startsWith(start));
    return keys.stream().map(text -> text.substring(start.length())).toList();
  }
}
