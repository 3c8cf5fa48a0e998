package dev.staffetta.store.identity;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.disk.RaftGroupDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disaster recovery after a permanent loss of quorum: makes this node's replicas the only members
 * of their Raft groups. Writes that only the lost nodes had are lost.
 *
 * <p>The data gets a new {@link ClusterLineage} and new Raft group ids, so that the lost nodes are
 * refused if they come back with their old data.
 *
 * <p>A cluster whose nodes are all restored from backups needs a new lineage too, but keeps its
 * replica placement: {@link #restored}.
 *
 * <p>The plan is written to disk first. If the process dies at any step, the next one to open the
 * directory, to recover or to start, completes it: a half-recovered node would belong to neither
 * cluster.
 */
public final class SingleNodeRecovery {
  private static final Logger log = LoggerFactory.getLogger(SingleNodeRecovery.class);

  /** The second line of a plan that changes the history only. */
  private static final String KEEP_PEERS = "keep-peers";

  private SingleNodeRecovery() {}

  /**
   * What is left.
   *
   * @param cluster of which the data is from now on
   * @param kept partitions that this node has
   * @param lost those that it has no replica of, or none that can be used: they begin empty, unless
   *     it keeps its peers
   * @param setAside where that lies of replicas and their logs which cannot be used
   */
  public record Outcome(
      String node, String cluster, List<Integer> kept, List<Integer> lost, List<Path> setAside) {
    public Outcome {
      kept = List.copyOf(kept);
      lost = List.copyOf(lost);
      setAside = List.copyOf(setAside);
    }
  }

  /**
   * Does it to a store that is not open. May be done again. A damaged replica is kept: what can be
   * read of it is all there is. Nothing is deleted.
   *
   * @param directory of the store
   */
  public static Outcome recover(Path directory) throws IOException {
    if (isRestorePlanned(directory)) {
      finish(directory);
    }
    StoreIdentity identity = StoreIdentity.existing(directory);
    if (!Files.exists(plan(directory))) {
      DurableFile.write(
          plan(directory),
          ClusterLineage.of(identity.cluster()).recovered(Instant.now()).toString());
    }
    return carryOut(directory, identity);
  }

  /**
   * Begins a new history in a store that was restored from a copy and is not open. Its partitions
   * keep their peers.
   *
   * @param history that another node of the same restore has begun; empty: this is the first
   * @throws StoreException if that is not a later history of the same cluster
   */
  public static Outcome restored(Path directory, Optional<String> history) throws IOException {
    if (history.isEmpty() && isRestorePlanned(directory)) {
      return carryOut(directory, StoreIdentity.existing(directory));
    }
    finish(directory);
    StoreIdentity identity = StoreIdentity.existing(directory);
    ClusterLineage own = ClusterLineage.of(identity.cluster());
    ClusterLineage next =
        history.map(ClusterLineage::of).orElseGet(() -> own.recovered(Instant.now()));
    if (!isValid(next) || !(own.equals(next) || own.isOlderThan(next))) {
      throw new StoreException(
          "%s is not a later history of cluster %s; give the id that the first node printed"
              .formatted(next, own));
    }
    DurableFile.write(plan(directory), next + "\n" + KEEP_PEERS);
    return carryOut(directory, identity);
  }

  private static boolean isValid(ClusterLineage typed) {
    try {
      return typed.epoch() > 0;
    } catch (DateTimeException e) {
      return false;
    }
  }

  private static boolean isRestorePlanned(Path directory) throws IOException {
    return Files.exists(plan(directory))
        && Files.readAllLines(plan(directory)).contains(KEEP_PEERS);
  }

  /** Does the rest of what was begun, if something was. */
  public static void finish(Path directory) throws IOException {
    if (Files.exists(plan(directory))) {
      log.warn("{} was being recovered: resuming the recovery", directory);
      carryOut(directory, StoreIdentity.existing(directory));
    }
  }

  private static Outcome carryOut(Path directory, StoreIdentity before) throws IOException {
    StoreIdentity after = before.in(Files.readAllLines(plan(directory)).get(0).strip());
    boolean keepsPeers = isRestorePlanned(directory);
    List<Integer> kept = new ArrayList<>();
    List<Integer> lost = new ArrayList<>();
    List<Path> setAside = new ArrayList<>();
    for (int partition = 0; partition < before.layout().count(); partition++) {
      RaftGroupDirectory old = group(directory, before, partition);
      RaftGroupDirectory own = group(directory, after, partition);
      if (keepsPeers) {
        if (!own.exists()) {
          old.renameTo(own);
        }
      } else if (!own.exists() && old.exists()) {
        Path unread = unused(directory.resolve("set-aside"), "log-of-partition-" + partition);
        if (old.makeSolePeer(before.node(), unread) && isUsable(old, before.node())) {
          old.moveTo(own);
        } else {
          old.setAside(directory.resolve("set-aside")).ifPresent(setAside::add);
        }
        if (Files.exists(unread)) {
          setAside.add(unread);
        }
      }
      (own.exists() ? kept : lost).add(partition);
    }
    if (!keepsPeers && !lost.isEmpty()) {
      BootstrapMarker.of(directory).begin();
    }
    after.writeTo(directory);
    Files.delete(plan(directory));
    return new Outcome(after.node(), after.cluster(), kept, lost, setAside);
  }

  /** Of which history the data is to be. */
  private static Path plan(Path directory) {
    return directory.resolve("recovery");
  }

  private static RaftGroupDirectory group(Path directory, StoreIdentity identity, int partition) {
    return new RaftGroupDirectory(
        directory.resolve("raft").resolve(identity.group(partition).getUuid().toString()),
        "partition " + partition);
  }

  private static Path unused(Path directory, String name) {
    Path free = directory.resolve(name);
    for (int i = 2; Files.exists(free); i++) {
      free = directory.resolve(name + "-" + i);
    }
    return free;
  }

  /** As the only peer it may go on where one of several might not. */
  private static boolean isUsable(RaftGroupDirectory group, String node) throws IOException {
    group.clearDamaged();
    return group.inspectAndRepair(node).isEmpty() && group.exists();
  }
}
