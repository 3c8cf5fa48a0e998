package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.log.PartitionStateMachine;
import dev.staffetta.store.replica.LogRetentionPolicy.Budget;
import dev.staffetta.store.replica.LogRetentionPolicy.Claim;
import dev.staffetta.store.replica.LogRetentionPolicy.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Deletes the beginning of one replica's Raft log, as far as {@link LogRetentionPolicy} allows.
 * Followers retain the log as the leader does, since one of them will be the next leader; they
 * learn the other replicas' progress from the leader's appends. Not thread-safe.
 */
final class LogTruncator {
  /** A replica whose commit index has not moved for this long counts as absent. */
  private static final long PROGRESS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The approximate heap space that Ratis uses for each log entry. */
  private static final long HEAP_BYTES_PER_ENTRY = 150;

  /** The logs kept for absent replicas may use at most the maximum heap size divided by this. */
  private static final int HEAP_SHARE_DIVISOR = 16;

  private static final int ACTIVE_ENTRY_FACTOR = 4;

  private record Progress(long index, long sinceNanos) {}

  private final StoreSettings settings;
  private final Path logDirectory;
  private final PartitionStateMachine stateMachine;
  private Map<RaftPeerId, Progress> progressByPeer = Map.of();

  LogTruncator(StoreSettings settings, Path logDirectory, PartitionStateMachine stateMachine) {
    this.settings = settings;
    this.logDirectory = logDirectory;
    this.stateMachine = stateMachine;
  }

  /**
   * Deletes as much of the log as the retention policy allows.
   *
   * @param availableBytes free disk space above the threshold at which mail is refused; if there is
   *     none, nothing is kept for other replicas
   * @param partitions the number of partitions that share the limits
   */
  void truncate(RaftServer.Division division, long availableBytes, int partitions)
      throws IOException {
    List<Claim> claims = claims(division);
    long durableIndex = stateMachine.durableIndex();
    long start = division.getRaftLog().getStartIndex();
    if (start < 0 || durableIndex < start) {
      return;
    }
    List<Segment> segments = closedSegments();
    long purge = policy(availableBytes, partitions).purgeIndex(durableIndex, segments, claims);
    if (!segments.isEmpty() && purge >= segments.get(0).last()) {
      var unused = division.getRaftLog().purge(purge);
    }
    RatisCacheEviction.trigger(division.getRaftLog());
  }

  private LogRetentionPolicy policy(long availableBytes, int partitions) {
    if (availableBytes <= 0) {
      return new LogRetentionPolicy(Budget.NONE, Budget.NONE);
    }
    long onDisk = availableBytes / partitions;
    long entries =
        Runtime.getRuntime().maxMemory() / HEAP_SHARE_DIVISOR / HEAP_BYTES_PER_ENTRY / partitions;
    return new LogRetentionPolicy(
        new Budget(Math.min(onDisk, settings.raft().retainBytes() / partitions), entries),
        new Budget(onDisk, ACTIVE_ENTRY_FACTOR * entries));
  }

  private List<Claim> claims(RaftServer.Division division) {
    Map<RaftPeerId, Long> committed = new HashMap<>();
    division.getRaftConf().getAllPeers().forEach(peer -> committed.put(peer.getId(), -1L));
    division
        .getCommitInfos()
        .forEach(
            info ->
                committed.put(RaftPeerId.valueOf(info.getServer().getId()), info.getCommitIndex()));
    committed.remove(division.getId());
    long now = System.nanoTime();
    Map<RaftPeerId, Progress> current = new HashMap<>();
    List<Claim> claims = new ArrayList<>();
    committed.forEach(
        (peer, index) -> {
          Progress before =
              progressByPeer.getOrDefault(peer, new Progress(index, now - PROGRESS_TIMEOUT_NANOS));
          Progress after = index > before.index() ? new Progress(index, now) : before;
          current.put(peer, after);
          claims.add(new Claim(index, now - after.sinceNanos() < PROGRESS_TIMEOUT_NANOS));
        });
    progressByPeer = current;
    for (long snapshot : stateMachine.snapshotsBeingSent()) {
      boolean isInstalled = committed.values().stream().allMatch(index -> index >= snapshot);
      if (!isInstalled) {
        claims.add(new Claim(snapshot, true));
      }
    }
    return claims;
  }

  private List<Segment> closedSegments() throws IOException {
    return RaftLogSegment.in(logDirectory).stream()
        .filter(file -> !file.isOpen())
        .map(
            file ->
                new Segment(file.first(), file.last().getAsLong(), file.path().toFile().length()))
        .toList();
  }
}
