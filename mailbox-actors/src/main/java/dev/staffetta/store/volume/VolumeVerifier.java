package dev.staffetta.store.volume;

import com.google.common.collect.Comparators;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the live chunks of volumes, checks them, and repairs the damaged ones from other replicas.
 * One thread verifies; any may read the counts.
 */
public final class VolumeVerifier {
  private static final Logger log = LoggerFactory.getLogger(VolumeVerifier.class);

  /** Before a volume whose damage could not be repaired is checked again; it doubles each time. */
  private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(5);

  private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

  private record Retry(Instant at, Duration delay) {}

  private final VolumeSet parts;
  private final Map<Integer, Retry> retries = new HashMap<>();

  public VolumeVerifier(ReplicaStore store) {
    this.parts = store.parts();
    parts
        .index()
        .volumes()
        .forEach(
            (volume, stats) -> {
              if (stats.damagedChunks() > 0) {
                parts.reader().suspects().add(volume);
              }
            });
  }

  /** Checks one volume in which damage has been seen; returns whether one was due. */
  public boolean repairNext(Throttle throttle) throws IOException {
    Instant now = parts.options().clock().instant();
    for (int volume : parts.reader().suspects()) {
      if (!retries.containsKey(volume) || !now.isBefore(retries.get(volume).at())) {
        verify(volume, 0, throttle);
        return true;
      }
    }
    return false;
  }

  /** The number of the newest volume; a verification need not go beyond it. */
  public int newestVolume() {
    return Optional.ofNullable(parts.index().volumes().lastEntry())
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /** Checks one volume that a round of verification has not; returns whether there was one. */
  public boolean verifyNext(long round, int upToVolume, Throttle throttle) throws IOException {
    for (Map.Entry<Integer, VolumeStats> volume :
        parts.index().volumes().headMap(upToVolume, true).entrySet()) {
      if (volume.getValue().verifiedRound() < round) {
        verify(volume.getKey(), round, throttle);
        return true;
      }
    }
    return false;
  }

  /** Chunks that are damaged, and that no other replica could supply. */
  public long damagedChunks() {
    return parts.reader().suspects().stream()
        .flatMap(volume -> Stream.ofNullable(parts.index().volumes().get(volume)))
        .mapToLong(VolumeStats::damagedChunks)
        .sum();
  }

  /** Since the replica was opened, by this or by a read. */
  public long repairedChunks() {
    return parts.reader().repairedChunks();
  }

  private void verify(int volume, long round, Throttle throttle) throws IOException {
    parts.files().closeHandles(volume);
    List<ChunkPointer> lost = new ArrayList<>();
    try (VolumeReaper.Pin pin = parts.reaper().pin()) {
      List<ChunkPointer> live = parts.index().liveChunks(volume, 0, VolumeSet.BATCH_BYTES);
      while (!live.isEmpty()) {
        List<ChunkPointer> damaged =
            live.stream().filter(pointer -> parts.reader().verify(pointer).isEmpty()).toList();
        if (!damaged.isEmpty()) {
          parts.reader().repair(damaged);
          damaged.stream().filter(parts.reader()::isCurrent).forEach(lost::add);
        }
        throttle.acquire(live.stream().mapToLong(ChunkPointer::size).sum());
        live =
            parts
                .index()
                .liveChunks(volume, live.get(live.size() - 1).offset() + 1, VolumeSet.BATCH_BYTES);
      }
    }
    parts.writer().changeStats(volume, stats -> stats.checked(round, lost.size()));
    if (lost.isEmpty()) {
      parts.reader().suspects().remove(volume);
      retries.remove(volume);
    } else {
      retryLater(volume, lost);
    }
  }

  private void retryLater(int volume, List<ChunkPointer> lost) {
    Duration delay =
        Optional.ofNullable(retries.get(volume))
            .map(last -> Comparators.min(last.delay().multipliedBy(2), MAX_RETRY_DELAY))
            .orElse(FIRST_RETRY_DELAY);
    retries.put(volume, new Retry(parts.options().clock().instant().plus(delay), delay));
    parts.reader().suspects().add(volume);
    log.error(
        "{}: {} chunks are damaged and no other replica could supply them, beginning with {}; retrying in {} s",
        parts.files().path(volume),
        lost.size(),
        lost.get(0).chunk(),
        delay.toSeconds());
  }
}
