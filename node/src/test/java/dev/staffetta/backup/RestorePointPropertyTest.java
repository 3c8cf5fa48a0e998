package dev.staffetta.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.Heartbeats;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Positions;
import dev.staffetta.backup.points.EntryTables;
import dev.staffetta.backup.points.PartitionStates;
import dev.staffetta.backup.points.PartitionView;
import dev.staffetta.backup.points.RestorePoint;
import dev.staffetta.backup.points.ShipmentFeed;
import dev.staffetta.backup.proto.Position;
import dev.staffetta.backup.proto.ShipmentEntry;
import dev.staffetta.backup.proto.StandbyHeartbeat;
import dev.staffetta.store.keys.PartitionLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happens to a cluster, a backup and its shipments give a state that it has had. */
class RestorePointPropertyTest {
  private static final int STEPS = 120;

  @TempDir private Path directory;

  private final List<ModelCluster.Upload> lateUploads = new ArrayList<>();

  /** The cluster's positions after each round that shipped all partitions on time. */
  private final NavigableMap<Instant, List<Position>> rounds = new TreeMap<>();

  private final Map<Integer, Position> standbyPositions = new TreeMap<>();
  private final Map<Integer, ModelCluster.State> standbyStates = new TreeMap<>();
  private ModelCluster cluster;
  private Random random;
  private ShipmentFeed feed;

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = 1)
  void aBackupAndItsShipmentsEqualAFullBackupOfThatMoment(long seed) {
    random = new Random(seed);
    cluster = new ModelCluster(directory.resolve("backups"), seed);
    cluster.writeAll();
    loadStandby(cluster.backUp());
    for (int step = 0; step < STEPS; step++) {
      cluster.pass(Duration.ofSeconds(1 + random.nextInt(random.nextBoolean() ? 20 : 900)));
      act();
      if (step % 10 == 9) {
        shipAll();
        checkStandby();
        checkPoint(Instant.MAX);
        checkPoint(cluster.now.minusSeconds(random.nextLong(ModelCluster.KEEP.toSeconds())));
      }
    }
    lateUploads.forEach(ModelCluster.Upload::commit);
    assertThat(new BackupVerifier(cluster.repository, new Progress()).verifyAll().problems())
        .isEmpty();
  }

  @Tag("release")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("moreSeeds")
  void theSameHoldsForManySeeds(long seed) {
    aBackupAndItsShipmentsEqualAFullBackupOfThatMoment(seed);
  }

  static LongStream moreSeeds() {
    return LongStream.range(2, 17);
  }

  private void act() {
    int partition = random.nextInt(cluster.layout.count());
    cluster.write(partition);
    switch (random.nextInt(20)) {
      case 0 -> cluster.split();
      case 1 -> cluster.recover(partition);
      case 2 -> cluster.partitions.get(partition).loseLog();
      case 3, 4 -> cluster.backUp();
      case 5, 6 -> prune();
      case 7 -> lateUploads.add(cluster.begin(somePartitions(), cluster.now));
      case 8 -> {
        lateUploads.forEach(ModelCluster.Upload::commit);
        lateUploads.clear();
      }
      case 9 -> cluster.begin(somePartitions(), cluster.now.minusSeconds(1800)).commit();
      case 10 -> promote();
      case 11, 12, 13 -> shipAll();
      default -> cluster.begin(somePartitions(), cluster.now).commit();
    }
    follow();
  }

  private List<Integer> somePartitions() {
    return IntStream.range(0, cluster.layout.count())
        .filter(any -> random.nextBoolean())
        .boxed()
        .toList();
  }

  private void shipAll() {
    cluster.pass(Duration.ofSeconds(1));
    cluster.ship();
    rounds.put(cluster.now, cluster.positions());
  }

  /** The old primary ships more, which is not part of the history. */
  private void promote() {
    shipAll();
    checkStandby();
    List<Position> taken = cluster.positions();
    cluster.pass(Duration.ofSeconds(1));
    cluster.writeAll();
    lateUploads.add(cluster.begin(somePartitions(), cluster.now));
    cluster.promote(taken);
  }

  private void prune() {
    long asOf =
        standbyPositions.values().stream().mapToLong(Position::getAsOfMillis).min().orElseThrow();
    new Heartbeats("")
        .write(
            cluster.repository,
            StandbyHeartbeat.newBuilder()
                .setTimeMillis(cluster.now.toEpochMilli())
                .setAsOfMillis(asOf)
                .build());
    cluster.prune();
  }

  private void checkPoint(Instant time) {
    Map.Entry<Instant, List<Position>> round = rounds.floorEntry(time);
    if (round == null) {
      return;
    }
    BackupId backup =
        Iterables.getLast(
            Iterables.filter(cluster.repository.backups(), id -> !id.time().isAfter(time)));
    try (RestorePoint point = RestorePoint.find(cluster.repository, backup, time, directory);
        RestorePoint again =
            RestorePoint.findAgain(cluster.repository, backup, point.positions(), directory)) {
      assertThat(point.layout().count()).isGreaterThanOrEqualTo(round.getValue().size());
      assertThat(point.latestTime()).isBeforeOrEqualTo(time);
      for (int partition = 0; partition < point.layout().count(); partition++) {
        try (PartitionView view = again.view(partition)) {
          Position position = view.position();
          assertThat(position.getSplitEpoch()).isEqualTo(point.layout().epochOf(partition));
          assertThat(ModelCluster.State.of(view)).isEqualTo(cluster.stateAt(position));
          if (partition < round.getValue().size()) {
            assertThat(Positions.isLater(round.getValue().get(partition), position))
                .as("partition %d at %s lacks the round of %s", partition, position, round.getKey())
                .isFalse();
          }
          if (time.equals(Instant.MAX)) {
            assertThat(position).isEqualTo(cluster.positions().get(partition));
          }
        }
      }
    }
  }

  private void loadStandby(BackupId backup) {
    feed = new ShipmentFeed(cluster.repository);
    for (int partition = 0; partition < cluster.layout.count(); partition++) {
      load(
          partition,
          PartitionView.ofBackup(
              cluster.repository, cluster.repository.manifest(backup), partition));
    }
  }

  private void load(int partition, PartitionView view) {
    try (view) {
      standbyStates.put(partition, ModelCluster.State.of(view));
      standbyPositions.put(partition, view.position());
      feed.follow(partition, view.position());
    }
  }

  private void follow() {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = feed.poll();
      PartitionLayout current = cluster.layout.withCount(standbyPositions.size());
      feed.nextLayout(current).ifPresent(next -> followSplits(current, next));
      standbyPositions.keySet().forEach(this::applyEntries);
      hasMore |= feed.isRewinding();
    }
  }

  private void followSplits(PartitionLayout current, PartitionLayout next) {
    for (int partition = 0; partition < next.count(); partition++) {
      if (partition >= current.count() || next.epochOf(partition) != current.epochOf(partition)) {
        ShipmentEntry rescan = feed.rescan(partition, next.epochOf(partition)).orElseThrow();
        load(partition, PartitionView.ofRescan(cluster.repository, rescan));
      }
    }
  }

  private void applyEntries(int partition) {
    while (feed.next(partition).isPresent()) {
      ShipmentEntry entry = feed.next(partition).orElseThrow();
      if (Positions.isRescan(entry)) {
        load(partition, PartitionView.ofRescan(cluster.repository, entry));
      } else {
        try (PackReader packs = new PackReader(cluster.repository)) {
          EntryTables tables = EntryTables.of(packs, entry);
          standbyStates.get(partition).apply(packs, tables.records(), tables.contents());
        }
        standbyPositions.put(partition, entry.getTo());
        feed.follow(partition, entry.getTo());
      }
      assertThat(standbyStates.get(partition)).isEqualTo(cluster.stateAt(entry.getTo()));
    }
  }

  private void checkStandby() {
    feed.sweep();
    follow();
    assertThat(List.copyOf(standbyPositions.values())).isEqualTo(cluster.positions());
    try (PartitionStates states =
        PartitionStates.find(cluster.repository, standbyPositions, directory)) {
      standbyStates.forEach(
          (partition, state) -> {
            try (PartitionView view = states.view(partition)) {
              assertThat(ModelCluster.State.of(view)).isEqualTo(state);
            }
          });
    }
  }
}
