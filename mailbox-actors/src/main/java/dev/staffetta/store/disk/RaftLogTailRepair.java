package dev.staffetta.store.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs the tail of a Raft log before Ratis opens it. A crash leaves a torn write
 * there: half an entry or, since the disk writes pages in any order, later entries without earlier
 * ones. Ratis tolerates half an entry only at the very end of the file, but the file is longer, so
 * it would not open the group.
 *
 * <p>An entry counts only once it and all before it have been fsynced. So nothing from the first
 * incomplete entry on was ever acknowledged, complete or not, and it is truncated, since a log has
 * no gaps. That does not apply to an entry that was on disk and has been lost. This is recognized
 * by what came later: LevelDB has applied it, or more complete entries follow it than Ratis ever
 * writes between two fsyncs. That is corruption, and it is not truncated. Nor is an entry that has
 * {@linkplain RaftSegmentScan#isRotten rotted}, unless there is no other replica, or only one,
 * which then has every committed entry.
 */
final class RaftLogTailRepair {
  private static final Logger log = LoggerFactory.getLogger(RaftLogTailRepair.class);

  /** The maximum number of entries that Ratis writes between two fsyncs. */
  private static final int MAX_UNSYNCED_ENTRIES = RaftServerConfigKeys.Log.FORCE_SYNC_NUM_DEFAULT;

  private RaftLogTailRepair() {}

  /**
   * The index of the last complete entry; empty if there is none.
   *
   * @param directory contains the log's segments
   */
  static OptionalLong lastCompleteIndex(Path directory) throws IOException {
    OptionalLong last = OptionalLong.empty();
    for (RaftLogSegment file : RaftLogSegment.in(directory)) {
      RaftSegmentScan scan = file.scan();
      if (scan.next() > file.first()) {
        last = OptionalLong.of(scan.next() - 1);
      }
      if (!scan.isClean()) {
        return last;
      }
    }
    return last;
  }

  /**
   * Truncates what a crash left after the last complete entry.
   *
   * @param appliedIndex the index of the last entry applied to LevelDB, or -1
   * @param replicas how many the partition has; with one, damage is tolerated if LevelDB has
   *     applied all that the log had
   * @return whether LevelDB is ahead of the log, in which case Ratis should start without a log
   * @throws DamagedReplicaException if an entry is missing that was, or may have been, acknowledged
   */
  static boolean truncateTornTail(Path directory, long appliedIndex, int replicas)
      throws IOException {
    List<RaftLogSegment> files = RaftLogSegment.in(directory);
    Optional<RaftLogSegment> open = files.stream().filter(RaftLogSegment::isOpen).findFirst();
    long next = files.stream().flatMapToLong(f -> f.last().stream()).max().orElse(-1) + 1;
    if (open.isPresent()) {
      RaftSegmentScan scan = open.get().scan();
      if (!scan.isClean()) {
        requireUnconfirmed(open.get(), scan, appliedIndex, replicas);
        log.warn(
            "{} was being written when the node stopped: truncated after entry {}, at byte {}",
            open.get().path(),
            scan.next() - 1,
            scan.end());
        open.get().truncate(scan);
      }
      next = scan.next();
    }
    return !files.isEmpty() && next <= appliedIndex;
  }

  private static void requireUnconfirmed(
      RaftLogSegment file, RaftSegmentScan scan, long appliedIndex, int replicas) {
    long brokenIndex = scan.next();
    long lastCompleteAfterBreak = scan.lastBehind().orElse(brokenIndex);
    boolean wasSynced =
        (scan.isRotten() && replicas > 2)
            || appliedIndex >= brokenIndex
            || lastCompleteAfterBreak - brokenIndex >= MAX_UNSYNCED_ENTRIES;
    boolean isInLevelDb = replicas == 1 && appliedIndex >= lastCompleteAfterBreak;
    if (wasSynced && !isInLevelDb) {
      throw new DamagedReplicaException(
          file.path() + " is damaged at byte " + scan.end() + ", in entry " + brokenIndex);
    }
  }

  /**
   * Makes the only remaining copy of a log readable, by truncating it before the first damage,
   * wherever that is.
   *
   * @param setAsideDirectory an empty or missing directory that receives the truncated segments
   *     which may still be of use
   */
  static void truncateAtFirstDamage(Path directory, Path setAsideDirectory) throws IOException {
    List<RaftLogSegment> files = RaftLogSegment.in(directory);
    for (int i = 0; i < files.size(); i++) {
      RaftLogSegment file = files.get(i);
      RaftSegmentScan scan = file.scan();
      if (!scan.isClean()) {
        if (!file.isOpen() || scan.lastBehind().isPresent()) {
          Files.createDirectories(setAsideDirectory);
          Files.copy(file.path(), setAsideDirectory.resolve(file.path().getFileName()));
        }
        for (RaftLogSegment later : files.subList(i + 1, files.size())) {
          Files.move(later.path(), setAsideDirectory.resolve(later.path().getFileName()));
        }
        // Truncate last, so that a retry after a crash finds the damage again.
        file.truncate(scan);
        return;
      }
    }
  }
}
