package dev.staffetta.store.link;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * Reads a leader's log for its followers, while the log may be truncated at any moment.
 *
 * <p>Stateless, unlike Ratis' own reader, which keeps what it had read when a read fails and then
 * refuses to read again.
 */
final class RaftLogBatchReader {
  private final RaftServer.Division leader;
  private final long maxSizeInBytes;

  RaftLogBatchReader(RaftServer.Division leader) {
    this.leader = leader;
    this.maxSizeInBytes =
        RaftServerConfigKeys.Log.Appender.bufferByteLimit(leader.getRaftServer().getProperties())
            .getSize();
  }

  /** The entries from an index on that fit one request; none if the log does not have the first. */
  List<LogEntryProto> from(long first) throws RaftLogIOException {
    RaftLog log = leader.getRaftLog();
    List<LogEntryProto> batch = new ArrayList<>();
    long sizeInBytes = 0;
    long end = log.getNextIndex();
    for (long index = first; index < end; index++) {
      LogEntryProto entry = read(log, index);
      if (entry == null) {
        break;
      }
      sizeInBytes += entry.getSerializedSize();
      if (sizeInBytes > maxSizeInBytes && !batch.isEmpty()) {
        break;
      }
      batch.add(entry);
    }
    return batch;
  }

  private LogEntryProto read(RaftLog log, long index) throws RaftLogIOException {
    try {
      return log.get(index);
    } catch (RaftLogIOException e) {
      if (log.getTermIndex(index) != null) {
        // It was not truncated meanwhile, so the follower would wait for it for ever.
        ReplicaStopper.stop(leader, "entry " + index + " of its Raft log cannot be read: " + e);
      }
      throw e;
    }
  }
}
