package dev.staffetta.store;

import static dev.staffetta.system.RunningMailSystem.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.SpareKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpareWitnessesTest {
  private static final List<byte[]> KEYS = List.of(SpareKeys.domainVersion("example.com"));

  @Test
  void onlyARollbackLowersTheRecordedNumber(@TempDir Path directory) throws IOException {
    try (Store store = TestStores.at(directory).open()) {
      DataVersion before = new DataVersion(0, 20);
      DataVersion rolledBack = new DataVersion(1_800_000_000, 15);

      assertThat(raise(store, before)).isEqualTo(before);
      assertThat(raise(store, new DataVersion(0, 15))).isEqualTo(before);
      assertThat(raise(store, rolledBack)).isEqualTo(rolledBack);
      assertThat(raise(store, new DataVersion(0, 21))).isEqualTo(rolledBack);
    }
  }

  private static DataVersion raise(Store store, DataVersion version) {
    await(new SpareWitnesses(store).raise(0, KEYS, List.of(version)));
    return DataVersion.decode(await(store.getAtLeader(0, KEYS)).get(0).orElseThrow());
  }
}
