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
 * writes between two fsyncs. That is corruption, and it is not truncated.
 */
public final class RaftLogTailRepair {
  private static final Logger log = LoggerFactory.getLogger(RaftLogTailRepair.class);

  /** So many entries Ratis writes at most before it forces the file. */
  private static final int MAX_UNSYNCED_ENTRIES = RaftServerConfigKeys.Log.FORCE_SYNC_NUM_DEFAULT;

  private RaftLogTailRepair() {}

  /**
   * The index of the last whole entry; empty: there is none.
   *
   * @param directory of the log's files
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
   * Cuts off what a crash left behind the last whole entry.
   *
   * @param applied the last entry that LevelDB has; -1: none
   * @param isAlone whether no other node has a replica: then LevelDB is enough where it has all
   *     that the log had
   * @return whether LevelDB has more than the log: then Ratis is better without one
   * @throws DamagedReplicaException when something is missing that was confirmed, or may have been
   */
  public static boolean truncateTornTail(Path directory, long applied, boolean isAlone)
      throws IOException {
    List<RaftLogSegment> files = RaftLogSegment.in(directory);
    Optional<RaftLogSegment> open = files.stream().filter(RaftLogSegment::isOpen).findFirst();
    long next = files.stream().flatMapToLong(f -> f.last().stream()).max().orElse(-1) + 1;
    if (open.isPresent()) {
      RaftSegmentScan scan = open.get().scan();
      if (!scan.isClean()) {
        requireUnconfirmed(open.get(), scan, applied, isAlone);
        log.warn(
            "{} was being written when the node stopped: truncated after entry {}, at byte {}",
            open.get().path(),
            scan.next() - 1,
            scan.end());
        open.get().truncate(scan);
      }
      next = scan.next();
    }
    return !files.isEmpty() && next <= applied;
  }

  private static void requireUnconfirmed(
      RaftLogSegment file, RaftSegmentScan scan, long applied, boolean isAlone) {
    long broken = scan.next();
    long behind = scan.lastBehind().orElse(broken);
    boolean wasForced = applied >= broken || behind - broken >= MAX_UNSYNCED_ENTRIES;
    boolean isElsewhere = isAlone && applied >= behind;
    if (wasForced && !isElsewhere) {
      throw new DamagedReplicaException(
          file.path() + " is damaged at byte " + scan.end() + ", in entry " + broken);
    }
  }

  /**
   * Makes a log readable that is all there is: it ends before the first damage, wherever that is.
   *
   * @param aside an empty directory that need not be there: what somebody may still want of what is
   *     cut off is kept there
   */
  static void truncateAtFirstDamage(Path directory, Path aside) throws IOException {
    List<RaftLogSegment> files = RaftLogSegment.in(directory);
    for (int i = 0; i < files.size(); i++) {
      RaftLogSegment file = files.get(i);
      RaftSegmentScan scan = file.scan();
      if (!scan.isClean()) {
        if (!file.isOpen() || scan.lastBehind().isPresent()) {
          Files.createDirectories(aside);
          Files.copy(file.path(), aside.resolve(file.path().getFileName()));
        }
        for (RaftLogSegment later : files.subList(i + 1, files.size())) {
          Files.move(later.path(), aside.resolve(later.path().getFileName()));
        }
        // Last, so that whoever has to begin again finds the damage again.
        file.truncate(scan);
        return;
      }
    }
  }
}
