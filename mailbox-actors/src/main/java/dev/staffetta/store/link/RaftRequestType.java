package dev.staffetta.store.link;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The requests that one Raft server may send another, with the byte that identifies each in a
 * frame.
 */
enum RaftRequestType {
  APPEND_ENTRIES(1),
  REQUEST_VOTE(2),
  START_ELECTION(3),
  INSTALL_SNAPSHOT(4),
  READ_INDEX(5),
  /** A client's read or write request, sent to a partition's leader. */
  CLIENT(6),
  SET_CONFIGURATION(7),
  GROUP_INFO(8),
  NODE_HEARTBEAT(9),
  /** Exchanges {@link PeerCounters}. */
  COUNTERS(10),
  /** The same, from a node that is stopping: the receiver raises its counter first. */
  RAISE_COUNTERS(11),
  /** A request of {@code store.recovery}, which concerns no single Raft group. */
  RECOVERY(16),
  /** A message's last chunks, to be written together with its event by a partition's leader. */
  LARGE_APPEND(17);

  private static final Map<Byte, RaftRequestType> BY_CODE =
      Arrays.stream(values()).collect(Collectors.toMap(RaftRequestType::code, Function.identity()));

  private final byte code;

  RaftRequestType(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  boolean isForCounters() {
    return this == COUNTERS || this == RAISE_COUNTERS;
  }

  /** Whether every node but the one that the request names refuses it. */
  boolean isAnsweredOnlyByAddressee() {
    return this == APPEND_ENTRIES
        || this == NODE_HEARTBEAT
        || this == REQUEST_VOTE
        || this == INSTALL_SNAPSHOT;
  }

  static Optional<RaftRequestType> of(byte code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }
}
