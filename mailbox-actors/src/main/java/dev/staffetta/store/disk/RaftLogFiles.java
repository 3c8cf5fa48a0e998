package dev.staffetta.store.disk;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
   * @param isSolePeer whether no other node has a replica
   * @throws DamagedReplicaException if an entry is missing that was, or may have been, acknowledged
   */
  public void prepare(Optional<TermIndex> applied, boolean isSolePeer) throws IOException {
    long appliedIndex = applied.map(TermIndex::getIndex).orElse(-1L);
    if (RaftLogTailRepair.truncateTornTail(directory, appliedIndex, isSolePeer)) {
      discard("LevelDB is ahead of it");
    } else if (applied.isPresent() && conflictsWith(applied.get())) {
      discard("it conflicts with the snapshot at " + applied.get());
    }
    finishPurge(appliedIndex);
    Optional<String> damage = findDamage();
    if (damage.isPresent()) {
      throw new DamagedReplicaException(damage.get());
    }
    for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
      if (segment.isOpen()) {
        DurableFile.force(segment.path(), StandardOpenOption.WRITE);
      }
    }
    DurableFile.forceDirectory(directory);
  }

  /** Reads all segments, and describes the first gap or unreadable entry. */
  Optional<String> findDamage() throws IOException {
    OptionalLong next = OptionalLong.empty();
    for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
      if (segment.first() != next.orElse(segment.first())) {
        return Optional.of(segment.path() + " does not follow entry " + (next.getAsLong() - 1));
      }
      RaftSegmentScan scan = segment.scan();
      if (!scan.isClean()) {
        return Optional.of(segment.path() + " is corrupted in entry " + scan.next());
      }
      next = OptionalLong.of(scan.next());
    }
    return Optional.empty();
  }

  /** An entry of another term was never committed, and neither was any after it (Raft, 5.3). */
  private boolean conflictsWith(TermIndex applied) throws IOException {
    long index = applied.getIndex();
    for (RaftLogSegment segment : RaftLogSegment.in(directory)) {
      if (segment.first() <= index && index <= segment.last().orElse(index)) {
        RaftSegmentScan scan =
            new RaftLogSegment(segment.path(), segment.first(), OptionalLong.of(index)).scan();
        return scan.isClean() && scan.lastTerm().getAsLong() != applied.getTerm();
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

  /** Deletes the applied segments before a gap. Ratis never fsyncs a deletion, and may drop one. */
  private void finishPurge(long appliedIndex) throws IOException {
    List<RaftLogSegment> segments = RaftLogSegment.in(directory);
    for (int i = segments.size() - 1; i > 0; i--) {
      long first = segments.get(i).first();
      if (first <= appliedIndex + 1 && segments.get(i - 1).last().orElse(-1) + 1 < first) {
        for (RaftLogSegment purged : segments.subList(0, i)) {
          purged.delete();
        }
        return;
      }
    }
  }
}
