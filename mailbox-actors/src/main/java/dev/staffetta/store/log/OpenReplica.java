package dev.staffetta.store.log;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.scrub.ReplicaScrubber;
import dev.staffetta.store.snapshot.ReplicaPeers;
import dev.staffetta.store.volume.InlineChunkMigrator;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.VolumeCompactor;
import java.io.IOException;
import java.util.function.Consumer;

/** A replica's open data, and the background tasks that belong to it. */
public record OpenReplica(
    ReplicaStore store,
    VolumeCompactor compactor,
    InlineChunkMigrator migrator,
    ReplicaScrubber scrubber) {
  /** Creates the background tasks for a store, and closes the store if that fails. */
  static OpenReplica of(
      String name,
      ReplicaStore store,
      StoreSettings.Volumes settings,
      ReplicaPeers peers,
      Consumer<String> onDamage)
      throws IOException {
    try {
      return new OpenReplica(
          store,
          new VolumeCompactor(store, settings),
          new InlineChunkMigrator(name, store),
          new ReplicaScrubber(name, store, peers, onDamage));
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  void close() throws IOException {
    scrubber.close();
    store.close();
  }
}
