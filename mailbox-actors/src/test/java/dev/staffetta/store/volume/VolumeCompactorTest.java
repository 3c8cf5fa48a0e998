package dev.staffetta.store.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.TestChunks;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbLibrary;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeCompactorTest {
  private static final StoreSettings.Volumes SETTINGS =
      new StoreSettings.Volumes(1 << 20, 0.25, Duration.ofDays(30), Optional.empty());

  @TempDir Path directory;

  private Clock clock = Clock.systemUTC();
  private ReplicaStore store;
  private long index;

  @BeforeEach
  void fill() throws IOException {
    open();
    IntStream.range(0, 100)
        .forEach(i -> apply(changes -> changes.put(TestChunks.key(i), TestChunks.value(i))));
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  @Test
  void deletingEverySecondChunkFreesHalfTheSpace() throws IOException {
    long before = bytesOnDisk();
    deleteEvery(2);
    compactAll(Long.MAX_VALUE);
    assertThat(bytesOnDisk()).isEqualTo(before / 2).isEqualTo(store.liveVolumeBytes());
    for (int i = 0; i < 100; i++) {
      assertThat(store.get(TestChunks.key(i)).map(ChunkChecksum::of))
          .isEqualTo(
              i % 2 == 0 ? Optional.empty() : Optional.of(ChunkChecksum.of(TestChunks.value(i))));
    }
  }

  @Test
  void onRequestAVolumeWithLittleGarbageIsCompactedIfItsCopyFits() throws IOException {
    long before = bytesOnDisk();
    deleteEvery(10);
    VolumeCompactor compactor = new VolumeCompactor(store, SETTINGS);
    SharedVolumeUsage shared = SharedVolumeUsage.UNKNOWN;
    assertThat(compactor.candidates(0.5, shared)).isEmpty();
    List<VolumeCompactor.Candidate> candidates = compactor.candidates(0.01, shared);

    assertThat(compactor.compactNow(candidates.get(0).volume(), 1000, shared, Throttle.UNLIMITED))
        .isFalse();
    assertThat(bytesOnDisk()).isEqualTo(before);
    for (VolumeCompactor.Candidate candidate : candidates) {
      assertThat(compactor.compactNow(candidate.volume(), 2 << 20, shared, Throttle.UNLIMITED))
          .isTrue();
    }

    assertThat(compactor.totalFreedBytes())
        .isEqualTo(before / 10)
        .isEqualTo(before - bytesOnDisk())
        .isEqualTo(candidates.stream().mapToLong(VolumeCompactor.Candidate::freedBytes).sum());
  }

  @Test
  void aDeletedLocationThatLevelDbBroughtBackDoesNotKeepItsVolume() throws IOException {
    ChunkPointer deleted = ChunkIndex.pointer(store.level(), TestChunks.key(0)).orElseThrow();
    deleteEvery(2);
    LevelDbBatch revival = store.level().newChanges();
    revival.put(LocalKeys.location(deleted), deleted.toBytesWithKey());
    store.level().write(revival);
    compactAll(Long.MAX_VALUE);
    assertThat(store.parts().files().path(deleted.volume())).doesNotExist();
    assertThat(store.get(TestChunks.key(0))).isEmpty();
  }

  @Test
  void aLittleGarbageStaysUntilItsDeadline() throws IOException {
    long before = bytesOnDisk();
    deleteEvery(50);
    compactAll(Long.MAX_VALUE);
    assertThat(bytesOnDisk()).isEqualTo(before);

    store.close();
    clock = Clock.offset(clock, SETTINGS.eraseWithin().plusSeconds(1));
    open();
    compactAll(Long.MAX_VALUE);
    assertThat(bytesOnDisk()).isEqualTo(before * 98 / 100);
  }

  @Test
  void aChunkThatIsDeletedWhileItIsCopiedDoesNotReturn() throws IOException {
    ChunkRecord copy = ChunkRecord.of(TestChunks.key(3), TestChunks.value(3));
    ChunkRecord outdated = ChunkRecord.of(TestChunks.key(5), TestChunks.value(5));
    apply(changes -> changes.delete(TestChunks.key(3)));
    apply(changes -> changes.put(TestChunks.key(5), TestChunks.value(500)));
    store.parts().writer().rewrite(List.of(copy, outdated));
    store.parts().writer().addFetched(List.of(copy), SourceIndexes.of(index - 2));
    assertThat(store.get(TestChunks.key(3))).isEmpty();
    assertThat(store.get(TestChunks.key(5)).orElseThrow()).isEqualTo(TestChunks.value(500));
  }

  @Test
  void aVolumeIsKeptForAReaderThatBeganBefore() throws IOException {
    try (KeyValueScan scan = store.scan(KeyFamily.CHUNK.range())) {
      deleteEvery(1);
      compactAll(Long.MAX_VALUE);
      IntStream.range(0, 100)
          .forEach(
              i -> assertThat(Arrays.equals(scan.next().value(), TestChunks.value(i))).isTrue());
    }
    compactAll(Long.MAX_VALUE);
    assertThat(bytesOnDisk()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenViewStopsTheCopyingAfterOneVolume(boolean isRequested) throws IOException {
    long before = bytesOnDisk();
    deleteEvery(10);
    store.close();
    clock = Clock.offset(clock, SETTINGS.eraseWithin());
    open();
    try (KeyValueScan scan = store.scan(KeyFamily.CHUNK.range())) {
      eraseAll(isRequested);
      assertThat(bytesOnDisk()).isLessThanOrEqualTo(before + SETTINGS.sizeBytes());
    }
    eraseAll(isRequested);
    assertThat(bytesOnDisk()).isEqualTo(before * 9 / 10);
  }

  private void eraseAll(boolean isRequested) throws IOException {
    if (!isRequested) {
      compactAll(Long.MAX_VALUE);
      return;
    }
    VolumeCompactor compactor = new VolumeCompactor(store, SETTINGS);
    for (int step = 0; step < 20; step++) {
      var unused =
          compactor.eraseNext(
              clock.millis(), Long.MAX_VALUE, SharedVolumeUsage.UNKNOWN, Throttle.UNLIMITED);
    }
  }

  @Test
  void withoutSpareSpaceOnlyVolumesWithoutLiveChunksAreDeleted() throws IOException {
    long before = bytesOnDisk();
    deleteEvery(2);
    compactAll(0);
    assertThat(bytesOnDisk()).isEqualTo(before);
    deleteEvery(1);
    compactAll(0);
    assertThat(bytesOnDisk()).isZero();
  }

  @Test
  void theSameBytesUnderTheSameKeyAreStoredOnce() throws IOException {
    long before = bytesOnDisk();
    apply(changes -> changes.put(TestChunks.key(7), TestChunks.value(7)));
    assertThat(bytesOnDisk()).isEqualTo(before);
  }

  @Test
  void aVolumeWithADamagedChunkIsNotDeleted() throws IOException {
    Path first = TestChunks.files(directory, ".vol").get(0);
    TestChunks.flipBit(first, TestChunks.BYTES + 1_000);
    deleteEvery(2);
    compactAll(Long.MAX_VALUE);
    assertThatThrownBy(() -> store.get(TestChunks.key(1)))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(first.toString());
    TestChunks.flipBit(first, TestChunks.BYTES + 1_000);
    assertThat(store.get(TestChunks.key(1)).orElseThrow()).isEqualTo(TestChunks.value(1));
  }

  @Test
  void theSmallVolumesThatRestartsLeaveAreMerged() throws IOException {
    for (int i = 0; i < 20; i++) {
      store.close();
      open();
      int number = 100 + i;
      apply(changes -> changes.put(TestChunks.key(number), new byte[10]));
      compactAll(Long.MAX_VALUE);
    }
    assertThat(TestChunks.files(directory, ".vol")).hasSizeLessThanOrEqualTo(5 + 10);
    IntStream.range(100, 120).forEach(i -> assertThat(store.get(TestChunks.key(i))).isPresent());
  }

  private void compactAll(long spareBytes) throws IOException {
    VolumeCompactor compactor = new VolumeCompactor(store, SETTINGS);
    int steps = 0;
    while (compactor.compactNext(spareBytes, SharedVolumeUsage.UNKNOWN, Throttle.UNLIMITED)) {
      assertThat(++steps).isLessThan(100);
    }
  }

  private void deleteEvery(int step) {
    apply(
        changes ->
            IntStream.range(0, 100)
                .filter(i -> i % step == 0)
                .forEach(i -> changes.delete(TestChunks.key(i))));
  }

  private void apply(Consumer<ReplicaChanges> entry) {
    ReplicaChanges changes = store.newChanges();
    entry.accept(changes);
    store.apply(TermIndex.valueOf(1, index++), changes);
  }

  private long bytesOnDisk() throws IOException {
    return TestChunks.files(directory, ".vol").stream()
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  private void open() throws IOException {
    LevelDbLibrary library = LevelDbLibrary.choose(true, directory.resolve("native"));
    ReplicaStore.Options options =
        new ReplicaStore.Options(
            new LevelDbStore.OpenOptions(library, 1 << 20, 1 << 20, 100, true),
            SETTINGS.sizeBytes(),
            () -> true,
            clock);
    store =
        ReplicaStore.open(
            directory.resolve("level"),
            directory.resolve("volumes"),
            options,
            ChunkSource.NONE,
            how -> {});
  }
}
