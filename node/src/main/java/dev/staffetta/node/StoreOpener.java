package dev.staffetta.node;

import dev.staffetta.backup.restore.ClusterRestorer;
import dev.staffetta.cluster.ClusterJoiner;
import dev.staffetta.config.Settings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.StoreBuilder;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StoreListener;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.link.TransportSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Opens or creates a node's store according to its settings and its role in the cluster. */
final class StoreOpener {
  private final Settings settings;
  private final Optional<? extends TransportSecurity> security;
  private final Path directory;
  private final Executor readers;
  private final StoreListener listener;

  /**
   * @param security between stores; empty: none
   * @param node its directory
   */
  StoreOpener(
      Settings settings,
      Optional<? extends TransportSecurity> security,
      Path node,
      Executor readers,
      StoreListener listener) {
    this.settings = settings;
    this.security = security;
    this.directory = node.resolve("store");
    this.readers = readers;
    this.listener = listener;
  }

  /** Whether it has been decided whose data the node of a directory has. */
  static boolean hasData(Path node) {
    return Files.exists(node.resolve("store/founding"));
  }

  /** Opens what there is. */
  Store open() throws NodeStartException {
    PartitionLayout found;
    try {
      PartitionLayout own = StoreIdentity.existing(directory).layout();
      found = own.withCount(Math.max(own.count(), new PartitionCountFile(directory).read()));
    } catch (IOException | StoreException e) {
      throw new NodeStartException("cannot open the store: " + e.getMessage(), e);
    }
    // Any number that the cluster has had will do, so that a split makes no setting wrong.
    int configured = settings.store().configuredPartitions().orElse(found.initial());
    if (configured < found.initial() || configured > found.count()) {
      throw new NodeStartException(
          "cannot open the store: %s was made with store.partitions = %d%s, the setting says %d; remove the setting, and use 'staffetta store split' for more partitions"
              .formatted(
                  directory,
                  found.initial(),
                  found.isSplit() ? " and has " + found.count() + " partitions now" : "",
                  configured));
    }
    return open(builder(found.initial()));
  }

  /** Makes a new one. */
  Store create(ClusterJoiner.BootstrapRole place) throws NodeStartException {
    Path unfinished = directory.resolveSibling(ClusterRestorer.UNFINISHED);
    if (Files.exists(unfinished)) {
      throw new NodeStartException(
          "a restore was interrupted; run 'staffetta restore' again, or delete " + unfinished);
    }
    StoreBuilder builder = builder(place.partitions());
    return place instanceof ClusterJoiner.BootstrapRole.Joiner newcomer
        ? open(builder.cluster(newcomer.cluster()).bootstrap(false))
        : open(builder.bootstrap(true));
  }

  private StoreBuilder builder(int initialPartitions) {
    StoreBuilder builder =
        Store.at(directory, settings.store().withPartitions(initialPartitions), readers)
            .node(settings.node().name())
            .listener(listener);
    security.ifPresent(builder::transport);
    return builder;
  }

  private Store open(StoreBuilder builder) throws NodeStartException {
    try {
      Store store = builder.open();
      new PartitionCountFile(directory).follow(store, readers);
      return store;
    } catch (StoreException | Refusal e) {
      throw new NodeStartException("cannot open the store: " + e.getMessage(), e);
    }
  }
}
