package dev.staffetta.store;

import com.google.common.base.Suppliers;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StoreListener;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.disk.DiskSpaceMonitor;
import dev.staffetta.store.identity.SingleNodeRecovery;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.link.TransportSecurity;
import dev.staffetta.store.replica.ReplicaManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** All that a store needs to be opened. Get one from {@link Store#at}. */
public final class StoreBuilder {
  private final Path directory;
  private final StoreSettings settings;
  private String node = "node1";
  private String cluster;
  private boolean founds = true;
  private Optional<TransportSecurity> transport = Optional.empty();
  private StoreListener listener = reason -> {};
  private LongSupplier freeBytes;
  private Executor readers;
  private Clock wallClock = Clock.systemUTC();

  StoreBuilder(Path directory, StoreSettings settings, Executor readers) {
    this.directory = directory;
    this.settings = settings;
    this.cluster = settings.cluster();
    this.readers = readers;
    // Finding the file system reads the table of mounts, so it is done once.
    Supplier<FileStore> disk = Suppliers.memoize(() -> fileStore(directory));
    this.freeBytes = () -> usableSpace(disk.get(), directory);
  }

  /** Names this node; the directory keeps the name for ever. */
  public StoreBuilder node(String name) {
    this.node = name;
    return this;
  }

  /** Names the cluster that the data is of, as a member said that welcomed this node. */
  public StoreBuilder cluster(String name) {
    this.cluster = name;
    return this;
  }

  /**
   * Whether this node founds the cluster: then a new directory gets every partition, with this node
   * as its only peer. Otherwise, and in a directory that was founded once, what is missing stays
   * missing until {@link ReplicaManager#addReplica}.
   */
  public StoreBuilder bootstrap(boolean isFirst) {
    this.founds = isFirst;
    return this;
  }

  /** How nodes prove themselves to each other; without it all is plain. */
  public StoreBuilder transport(TransportSecurity security) {
    this.transport = Optional.of(security);
    return this;
  }

  /** Who hears of leaders, of the disk and of failures. */
  public StoreBuilder listener(StoreListener hears) {
    this.listener = hears;
    return this;
  }

  /** Replaces the wall clock; for tests. */
  public StoreBuilder wallClock(Clock clock) {
    this.wallClock = clock;
    return this;
  }

  /** What says how many bytes are free; for tests. */
  StoreBuilder freeBytes(LongSupplier source) {
    this.freeBytes = source;
    return this;
  }

  /**
   * Opens the store: returns when the replicas on this disk run, and when this node leads those
   * that it is alone with, which is a second or two. With other peers, who leads is seen later.
   *
   * @throws StoreException when it cannot be, with one line that says why
   */
  public Store open() {
    try {
      Files.createDirectories(directory);
      requireFreeSpace();
      SingleNodeRecovery.finish(directory);
      StoreIdentity identity = StoreIdentity.of(directory, cluster, node, settings.partitions());
      AtomicBoolean usesVolumes = new AtomicBoolean(identity.usesVolumes());
      ClockGuard clock = ClockGuard.open(directory, wallClock, System::nanoTime);
      ReplicaManager.Setup setup =
          new ReplicaManager.Setup(
              directory,
              settings,
              founds,
              transport,
              freeBytes,
              readers,
              listener,
              clock.earliest());
      ReplicaManager replicas = ReplicaManager.open(setup, identity, usesVolumes::get);
      try {
        return new Store(setup, identity, usesVolumes, clock, replicas);
      } catch (RuntimeException | Error e) {
        replicas.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException("cannot open the store in " + directory + ": " + e.getMessage(), e);
    }
  }

  private void requireFreeSpace() {
    long free = freeBytes.getAsLong();
    long minimum = settings.disk().stopBelowBytes();
    if (free < minimum) {
      throw new StoreException(
          "%s has only %s free, less than store.disk.stop-below-bytes (%s)"
              .formatted(
                  directory,
                  DiskSpaceMonitor.mebibytes(free),
                  DiskSpaceMonitor.mebibytes(minimum)));
    }
  }

  private static FileStore fileStore(Path directory) {
    try {
      return Files.getFileStore(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot find the file system of " + directory, e);
    }
  }

  private static long usableSpace(FileStore disk, Path directory) {
    try {
      return disk.getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot tell how much space is free in " + directory, e);
    }
  }
}
