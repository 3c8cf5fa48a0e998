package dev.staffetta.store.identity;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("release")
class SingleNodeRecoveryTest {
  @TempDir Path directory;

  @Test
  void recoveredNodeKeepsItsDataRunsAloneAndAcceptsNewPeers() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 2")) {
      for (int i = 0; i < 50; i++) {
        put(cluster, i % 2, i);
      }
      StoreCluster.soon().until(() -> cluster.node(2).reader(1).get(bytes("k49")).isPresent());
      cluster.stop(1);
      cluster.stop(3);
      cluster.stop(2);
      SingleNodeRecovery.Outcome outcome = SingleNodeRecovery.recover(directory.resolve("node2"));
      assertThat(outcome.node()).isEqualTo("node2");
      assertThat(outcome.kept()).containsExactly(0, 1);
      assertThat(outcome.lost()).isEmpty();

      cluster.open(2);
      put(cluster, 0, 50);
      for (int i = 0; i < 51; i++) {
        assertThat(cluster.node(2).reader(i % 2).get(bytes("k" + i))).isPresent();
      }
      cluster.open(4);
      cluster.grow(0, 4);
      StoreCluster.soon().until(() -> cluster.node(4).reader(0).get(bytes("k50")).isPresent());
      cluster.stop(2);
      cluster.open(2);
      put(cluster, 0, 52);
    }
  }

  @Test
  void aPartitionOfWhichItHasNoReplicaStaysUnavailable() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(1, directory, "partitions = 2")) {
      cluster.open(2);
      cluster.grow(0, 2);
      put(cluster, 0, 0);
      StoreCluster.soon().until(() -> cluster.node(2).reader(0).get(bytes("k0")).isPresent());
      cluster.stop(1);
      cluster.stop(2);
      SingleNodeRecovery.Outcome outcome = SingleNodeRecovery.recover(directory.resolve("node2"));
      assertThat(outcome.kept()).containsExactly(0);
      assertThat(outcome.lost()).containsExactly(1);
      cluster.open(2);
      assertThat(cluster.node(2).recovery().survey().lostPartitions())
          .containsOnly(entry(1, Optional.empty()));
      assertThat(cluster.node(2).reader(0).get(bytes("k0"))).isPresent();
    }
  }

  /** As after a snapshot transfer with no later write, or after an unreadable block. */
  @Test
  void keepsAReplicaWithoutALogAndOneThatIsDamaged() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(2, directory, "partitions = 2")) {
      put(cluster, 0, 0);
      put(cluster, 1, 1);
      StoreCluster.soon().until(() -> cluster.node(2).reader(0).get(bytes("k0")).isPresent());
      StoreCluster.soon().until(() -> cluster.node(2).reader(1).get(bytes("k1")).isPresent());
      cluster.stop(2);
      cluster.stop(1);
      Path store = directory.resolve("node2");
      Path damaged = group(store, 0);
      Files.writeString(damaged.resolve("damaged"), "a block is not what it was");
      try (Stream<Path> files = Files.list(group(store, 1).resolve("current"))) {
        for (Path file :
            files.filter(f -> f.getFileName().toString().startsWith("log_")).toList()) {
          Files.delete(file);
        }
      }
      assertThat(SingleNodeRecovery.recover(store).kept()).containsExactly(0, 1);
      cluster.open(2);
      put(cluster, 0, 2);
      put(cluster, 1, 3);
      assertThat(cluster.node(2).reader(0).get(bytes("k0"))).isPresent();
      assertThat(cluster.node(2).reader(1).get(bytes("k1"))).isPresent();
      cluster.stop(2);
      cluster.open(2);
      put(cluster, 1, 5);
    }
  }

  @Test
  void unusableReplicaIsSetAsideAndNotDeleted() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(1, directory, "partitions = 1")) {
      put(cluster, 0, 0);
      cluster.stop(1);
      Path store = directory.resolve("node1");
      Files.delete(group(store, 0).resolve("current").resolve("raft-meta.conf"));
      SingleNodeRecovery.Outcome outcome = SingleNodeRecovery.recover(store);
      assertThat(outcome.lost()).containsExactly(0);
      assertThat(outcome.setAside()).singleElement().satisfies(SingleNodeRecoveryTest::hasLevelDb);
      assertThat(cluster.open(1).hasReplica(0)).isFalse();
    }
  }

  /** After a crash at any step, both startup and another recovery can resume. */
  @ParameterizedTest
  @CsvSource({
    "0, false, false",
    "0, true, false",
    "1, false, false",
    "1, true, false",
    "2, false, false",
    "2, false, true"
  })
  void interruptedRecoveryIsCompleted(int moved, boolean isNextSole, boolean hasIdentity)
      throws Exception {
    Path before = directory.resolve("before");
    Path after = directory.resolve("after");
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 2")) {
      put(cluster, 0, 0);
      put(cluster, 1, 1);
      StoreCluster.soon().until(() -> cluster.node(3).reader(0).get(bytes("k0")).isPresent());
      StoreCluster.soon().until(() -> cluster.node(3).reader(1).get(bytes("k1")).isPresent());
      cluster.stop(1);
      cluster.stop(2);
      cluster.stop(3);
      copy(directory.resolve("node3"), before);
      copy(before, after);
      String history = SingleNodeRecovery.recover(after).cluster();

      for (boolean isStarted : List.of(true, false)) {
        Path store = directory.resolve("node3");
        ReplicaDirectory.delete(store);
        copy(before, store);
        Files.writeString(store.resolve("recovery"), history);
        for (int partition = 0; partition < 2; partition++) {
          if (partition < moved) {
            ReplicaDirectory.delete(group(store, partition));
            copy(group(after, partition), store.resolve(after.relativize(group(after, partition))));
          } else if (partition == moved && isNextSole) {
            ReplicaDirectory.delete(group(store, partition));
            copy(group(after, partition), group(store, partition));
          }
        }
        if (hasIdentity) {
          Files.copy(
              after.resolve("identity"),
              store.resolve("identity"),
              StandardCopyOption.REPLACE_EXISTING);
        }
        if (!isStarted) {
          assertThat(SingleNodeRecovery.recover(store).kept()).containsExactly(0, 1);
        }
        assertThat(cluster.open(3).cluster()).isEqualTo(history);
        put(cluster, 0, 2);
        assertThat(cluster.node(3).reader(0).get(bytes("k0"))).isPresent();
        assertThat(cluster.node(3).reader(1).get(bytes("k1"))).isPresent();
        cluster.stop(3);
      }
    }
  }

  /** Removed peers are ignored, even if they return with the same names and addresses. */
  @Test
  void formerPeersReturningWithOldDataAreFencedOff() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      put(cluster, 0, 0);
      StoreCluster.soon().until(() -> cluster.node(3).reader(0).get(bytes("k0")).isPresent());
      cluster.stop(1);
      cluster.stop(2);
      cluster.stop(3);
      SingleNodeRecovery.recover(directory.resolve("node3"));
      // Two of three nodes form a quorum.
      cluster.open(1);
      cluster.open(2);
      put(cluster, 0, 1);
      Store old = cluster.leader(0);
      cluster.with(builder -> builder.cluster(""));
      Store recovered = cluster.open(3);
      put(recovered, 0, 2);
      put(old, 0, 3);
      assertThat(recovered.leads(0)).isTrue();
      assertThat(recovered.reader(0).get(bytes("k1"))).isEmpty();
      assertThat(recovered.reader(0).get(bytes("k3"))).isEmpty();
      assertThat(old.reader(0).get(bytes("k2"))).isEmpty();
      assertThat(
              ClusterLineage.of(old.cluster()).isOlderThan(ClusterLineage.of(recovered.cluster())))
          .isTrue();
    }
  }

  @Test
  void restoredNodesKeepTheirPeersInANewHistory() throws Exception {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 2")) {
      put(cluster, 1, 0);
      assertThat(cluster.node(1).recoveryEpoch("example.com")).isZero();
      cluster.close();
      String history =
          SingleNodeRecovery.restored(directory.resolve("node1"), Optional.empty()).cluster();
      Path second = directory.resolve("node2");
      for (String wrong :
          List.of("test", "other@20990101T000000Z-0a1b2c3d", "test@20991301T000000Z-0a1b2c3d")) {
        assertThatThrownBy(() -> SingleNodeRecovery.restored(second, Optional.of(wrong)))
            .hasMessageContaining("not a later history");
      }
      SingleNodeRecovery.restored(second, Optional.of(history));
      SingleNodeRecovery.restored(second, Optional.of(history));
      // Killed after the first partition was renamed: the start finishes it.
      Path third = directory.resolve("node3");
      Files.writeString(third.resolve("recovery"), history + "\nkeep-peers");
      Files.move(group(third, 0), third.resolve(second.relativize(group(second, 0))));

      cluster.open(3);
      cluster.open(2);
      cluster.open(1);

      put(cluster, 1, 1);
      for (Store store : cluster.all()) {
        assertThat(store.cluster()).isEqualTo(history);
        assertThat(store.recoveryEpoch("example.com")).isPositive();
        assertThat(store.status()).allMatch(partition -> partition.peers().size() == 3);
        StoreCluster.soon().until(() -> store.reader(1).get(bytes("k1")).isPresent());
        assertThat(store.reader(1).get(bytes("k0"))).isPresent();
      }
    }
  }

  @Test
  void epochsRiseWhateverTheClockSaysAndEarlierRecoveriesHaveNone() {
    Instant now = Instant.parse("2026-12-19T21:30:05Z");
    ClusterLineage first = ClusterLineage.of("test").recovered(now);
    assertThat(ClusterLineage.of(first.toString()).epoch()).isEqualTo(now.getEpochSecond());
    assertThat(first.recovered(now.minusSeconds(60)).epoch()).isEqualTo(first.epoch() + 1);
    assertThat(ClusterLineage.of("test@20261219T213005Z-0a1b").epoch()).isZero();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private static void hasLevelDb(Path place) throws IOException {
    try (Stream<Path> files = Files.walk(place)) {
      assertThat(files).anyMatch(file -> file.endsWith("level"));
    }
  }

  private static Path group(Path store, int partition) throws IOException {
    return store
        .resolve("raft")
        .resolve(StoreIdentity.existing(store).group(partition).getUuid().toString());
  }

  private static void put(StoreCluster cluster, int partition, int number) {
    put(cluster.leader(partition), partition, number);
  }

  private static void put(Store leader, int partition, int number) {
    await(
        leader.write(
            partition, WriteBatch.uncheckedBuilder().put(bytes("k" + number), bytes("v")).build()));
  }
}
