package dev.staffetta.released;

import dev.staffetta.config.Settings;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.identity.StoreIdentity;
import java.io.IOException;
import java.nio.file.Files;

/** Gives a test the state after an upgrade, without the previous release. */
public final class UnfinalizedStore {
  private UnfinalizedStore() {}

  /** Before the first start of a founding node: writes its identity as 0.3.0 does. */
  public static void prepare(Settings settings) throws IOException {
    prepare(settings, 0);
  }

  /** The same for a release that was finalized at a feature level. */
  public static void prepare(Settings settings, int level) throws IOException {
    StoreIdentity.of(
        Files.createDirectories(settings.node().directory().resolve("store")),
        settings.store().cluster(),
        settings.node().name(),
        settings.store().configuredPartitions().orElse(StoreSettings.DEFAULT_PARTITIONS),
        level);
  }
}
