package dev.staffetta.store.disk;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segment files of a Raft log that is not open. Ratis trusts whatever it finds in them: it
 * counts all of it as fsynced, shortens a segment that ends early, and compares no terms with the
 * state machine's.
 */
public record RaftLogFiles(Path directory) {
  private static final Logger log = LoggerFactory.getLogger(RaftLogFiles.class);

  /**
   * Leaves a log that is intact, durable and in agreement with LevelDB.
   *
   * @param applied the last entry that is durable in LevelDB
   * @param replicas how many the partition has, including this one
   * @throws DamagedReplicaException if an entry is missing that was, or may have been, acknowledged
   */
  public void prepare(Optional<TermIndex> applied, int replicas) throws IOException {
    long appliedIndex = applied.map(TermIndex::getIndex).orElse(-1L);
    finishRoll();
    dropUnusableStart(appliedIndex);
    if (RaftLogTailRepair.truncateTornTail(directory, appliedIndex, replicas)) {
      discard("LevelDB is ahead of it");
    } else if (applied.isPresent() && conflictsWith(applied.get())) {
      discard("it conflicts with the snapshot at " + applied.get());
    }
    if (requireIntactAfter(appliedIndex) > appliedIndex) {
      for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
        if (segment.isOpen()) {
          segment.rewrite();
        }
      }
    }
    DurableFile.forceDirectory(directory);
  }

  /** Truncates an interrupted write from the log of a replica whose LevelDB is damaged. */
  void truncateTornTail(int replicas) throws IOException {
    finishRoll();
    RaftLogTailRepair.truncateTornTail(directory, -1, replicas);
  }

  /**
   * Reads the segments that reach past an index.
   *
   * @return the index of the last entry; -1 if there is none
   * @throws DamagedReplicaException at a gap or an unreadable entry
   */
  long requireIntactAfter(long index) throws IOException {
    long last = -1;
    for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
      if (last >= 0 && segment.first() != last + 1) {
        throw new DamagedReplicaException(segment.path() + " does not follow entry " + last);
      }
      last = segment.last().orElse(Long.MAX_VALUE);
      if (last > index) {
        RaftSegmentScan scan = segment.scan();
        if (!scan.isClean()) {
          throw new DamagedReplicaException(
              segment.path() + " is corrupted in entry " + scan.next());
        }
        last = scan.next() - 1;
      }
    }
    return last;
  }

  /** Ratis does not fsync the rename that closes a segment, so the next one may outlast it. */
  private void finishRoll() throws IOException {
    List<RaftLogSegment> segments = RaftLogSegment.in(directory);
    for (int i = 0; i + 1 < segments.size(); i++) {
      if (segments.get(i).isOpen()) {
        segments.get(i).closeAt(segments.get(i + 1).first() - 1);
      }
    }
  }

  /**
   * Deletes the log up to its last gap or damaged segment, if LevelDB has all of that. A follower
   * that needs it gets a snapshot. An interrupted purge leaves such gaps.
   */
  private void dropUnusableStart(long appliedIndex) throws IOException {
    List<RaftLogSegment> segments = RaftLogSegment.in(directory);
    for (int i = segments.size() - 1; i >= 0; i--) {
      RaftLogSegment segment = segments.get(i);
      long last = segment.last().orElse(Long.MAX_VALUE);
      long beforeNext = i + 1 < segments.size() ? segments.get(i + 1).first() - 1 : last;
      if (beforeNext <= appliedIndex && (last != beforeNext || !segment.scan().isClean())) {
        String reason = last == beforeNext ? "is damaged" : "precedes a gap";
        log.warn("Deleting the Raft log up to a segment that {}: {}", reason, segment.path());
        for (RaftLogSegment applied : segments.subList(0, i + 1)) {
          applied.delete();
        }
        return;
      }
    }
  }

  /** An entry of another term was never committed, and neither was any after it (Raft, 5.3). */
  private boolean conflictsWith(TermIndex applied) throws IOException {
    long index = applied.getIndex();
    for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
      if (segment.first() <= index && index <= segment.last().orElse(index)) {
        return segment.term().orElse(applied.getTerm()) != applied.getTerm();
      }
    }
    return false;
  }

  /** Deletes from the end, so that the next start finds the same reason after a crash. */
  private void discard(String reason) throws IOException {
    log.warn("Discarding the Raft log in {}: {}", directory, reason);
    for (RaftLogSegment segment : Lists.reverse(RaftLogSegment.in(directory))) {
      segment.delete();
    }
  }
}
