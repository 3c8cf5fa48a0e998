package dev.staffetta.nemesis.fault;

import java.time.Duration;
import java.util.List;

/** A fault that is injected into a cluster and later reverted. */
public sealed interface Fault {
  /** The nodes whose sessions the fault may end. */
  List<Integer> nodes();

  /** SIGKILL, followed by a restart. */
  record Kill(List<Integer> nodes) implements Fault {}

  /** SIGSTOP to simulate a hung machine, followed by SIGCONT. */
  record Stop(List<Integer> nodes) implements Fault {}

  /**
   * A network partition between these nodes and the others.
   *
   * @param bothWays if false, only traffic from these nodes is blocked
   * @param forgets whether data in flight is dropped on healing
   */
  record Isolate(List<Integer> nodes, boolean bothWays, boolean forgets) implements Fault {}

  /**
   * Isolates and pauses a node. It resumes after the failover, still isolated and with stale state.
   *
   * @param standsStill length of the pause
   * @param forgets whether data in flight is dropped on healing
   */
  record Strand(List<Integer> nodes, Duration standsStill, boolean forgets) implements Fault {}

  /** The link between two nodes is cut; all others reach both. */
  record CutPair(List<Integer> nodes, boolean forgets) implements Fault {}

  /**
   * Fills the disk, and frees it later.
   *
   * @param untilItStops whether to fill until the node shuts down, or only until it refuses mail
   */
  record FillDisk(List<Integer> nodes, boolean untilItStops) implements Fault {}

  /**
   * Slows the disk.
   *
   * @param longer delay added to each fsync
   */
  record SlowDisk(List<Integer> nodes, Duration longer) implements Fault {}

  /**
   * Kills the first of three nodes and stalls the second's disk. When the disk resumes, the leader,
   * whose quorum depended on it, loses its outgoing link and is killed. It restarts after the
   * others have failed over.
   */
  record LoseLeader(List<Integer> nodes) implements Fault {}

  /** Random bits of the volumes flip, while the node runs. */
  record FlipBits(List<Integer> nodes, long seed) implements Fault {}

  /** One volume file is deleted, while the node runs. */
  record LoseVolume(List<Integer> nodes, long seed) implements Fault {}

  /**
   * SIGKILL, and what was not fsynced is lost; started again after.
   *
   * @param isDiskHanging fsyncs hang shortly before, so that it strikes in the midst of them
   */
  record PowerCut(List<Integer> nodes, boolean isDiskHanging, long seed) implements Fault {}

  /**
   * One node is away until the log no longer has what it missed.
   *
   * @param losesPower while it fetches that
   */
  record LongAbsence(List<Integer> nodes, boolean losesPower, long seed) implements Fault {}
}
