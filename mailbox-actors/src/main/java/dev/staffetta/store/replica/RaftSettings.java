package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Translates our settings into Ratis properties, and sets those that operators may not choose. A
 * write is acknowledged only after its entry has been fsynced: that is Ratis' default (no {@code
 * unsafe-flush}, no {@code async-flush}) and must stay so.
 */
final class RaftSettings {
  /** The most that a Raft appender sends at once; an entry must fit into it. */
  private static final SizeInBytes APPENDER_BUFFER_BYTES = SizeInBytes.valueOf("1MB");

  /** Must be at least the appender's limit plus 8 bytes, or the group does not start. */
  private static final SizeInBytes WRITE_BUFFER_BYTES = SizeInBytes.valueOf("1088KB");

  /** The first election timeout of a sole peer, which need not wait for any other. */
  private static final Duration SOLE_PEER_ELECTION_TIMEOUT = Duration.ofMillis(20);

  /** How long a new peer may be silent; opening the snapshot that it received can delay it. */
  private static final Duration NEW_PEER_TIMEOUT = Duration.ofSeconds(10);

  /** Longer than any pause of a machine. */
  private static final TimeDuration NEVER = TimeDuration.valueOf(24, TimeUnit.HOURS);

  private RaftSettings() {}

  static RaftProperties of(StoreSettings settings, Path directory, boolean isSingleNode) {
    RaftProperties properties = new RaftProperties();
    StoreSettings.Raft raft = settings.raft();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    // DiskSpaceMonitor watches the free space.
    RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.ZERO);
    // A process that was paused for a long time is lagging, not broken: it must not close its
    // groups.
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    // Nor must it step down after a pause: a single node has no successor, and with peers a leader
    // notices by itself that it has lost its quorum or that there is a newer term.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    configureElections(properties, raft.electionTimeout(), isSingleNode);
    configureLog(properties, raft);
    // Replies are cached for a writer that retries, which it does until its timeout.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, duration(settings.writeTimeout().multipliedBy(2)));
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // LeaderRequestDispatcher has a quorum confirm the leader before each read, so Ratis need not
    // ask again.
    RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
    return properties;
  }

  /**
   * Sets the properties that mean one thing to Ratis' server, which reads them when it is built,
   * and another to its groups, which read them when they are opened.
   */
  static void ofGroups(RaftProperties properties, StoreSettings.Raft raft) {
    // A leader that has lost its quorum may be the only replica with the whole log, so nobody can
    // be elected until it asks for votes again.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, duration(raft.electionTimeout().multipliedBy(2)));
  }

  /** The address on which this node listens for other nodes. */
  static InetSocketAddress listensAt(StoreSettings.Raft raft) {
    String host = raft.bindAddress().isEmpty() ? raft.host() : raft.bindAddress();
    return new InetSocketAddress(host, raft.port());
  }

  private static void configureElections(
      RaftProperties properties, Duration timeout, boolean isSingleNode) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, duration(timeout));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, duration(timeout.multipliedBy(2)));
    Duration first = isSingleNode ? SOLE_PEER_ELECTION_TIMEOUT : timeout;
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, duration(first));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
        properties, duration(first.multipliedBy(2)));
    // A thread that oversleeps by this much does not ask for votes. It must be large enough that a
    // busy CPU does not delay elections.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, duration(timeout));
    // A new peer that is silent for this long is not added.
    RaftServerConfigKeys.setStagingTimeout(properties, duration(NEW_PEER_TIMEOUT));
  }

  private static void configureLog(RaftProperties properties, StoreSettings.Raft raft) {
    SizeInBytes segment = SizeInBytes.valueOf(raft.segmentBytes());
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, segment);
    // Ratis preallocates by writing zeros, which reach the disk with the next fsync. A small step
    // still spares small entries a change of the file's size, and writes large ones only once.
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("32KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER_BYTES);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // Log metadata costs one more entry and fsync for each write of a quiet partition; a restarted
    // replica asks its leader for the commit index instead.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, APPENDER_BUFFER_BYTES);
    // A replica that is too far behind fetches a snapshot with SnapshotReceiver.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
    // We truncate the log by size; Ratis' own trigger counts entries.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
  }

  private static TimeDuration duration(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
