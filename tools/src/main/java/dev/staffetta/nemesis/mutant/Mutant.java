package dev.staffetta.nemesis.mutant;

import java.util.List;

/** A small patch to the product that breaks a guarantee. */
public enum Mutant {
  /** A write is acknowledged when it is in memory, and goes to Raft's log a moment later. */
  ACKNOWLEDGED_EARLY(
      "mailbox-actors/src/main/java/dev/staffetta/store/log/PartitionWriter.java",
      "answered = raftLog.apply(data).thenApply(PartitionWriter::parse);",
      "taken.forEach(w -> w.done().complete(null));"
          + " answered = CompletableFuture.supplyAsync(() -> 1,"
          + " CompletableFuture.delayedExecutor(300, java.util.concurrent.TimeUnit.MILLISECONDS))"
          + ".thenCompose(now -> raftLog.apply(data)).thenApply(PartitionWriter::parse);"),

  /** The store accepts a stale writer's events without checking their sequence numbers. */
  NO_FENCING(
      "mailbox-actors/src/main/java/dev/staffetta/store/log/LogEntryApplier.java",
      "if (!holds(batch.getRequirements(i))) {",
      "if (System.nanoTime() == 0 && !holds(batch.getRequirements(i))) {"),

  /** A leader answers reads without confirming its leadership. */
  NO_READ_BARRIER(
      "mailbox-actors/src/main/java/dev/staffetta/store/replica/PartitionClient.java",
      "public CompletionStage<Void> barrier() {",
      "public CompletionStage<Void> barrier() {"
          + " if (partition.leads()) { return CompletableFuture.completedStage(null); }"),

  /** A partition that has split accepts writes that were routed before the split. */
  NO_EPOCH_CHECK(
      "mailbox-actors/src/main/java/dev/staffetta/store/log/LogEntryApplier.java",
      "if (batch.getPartitions() < store.epoch()) {",
      "if (System.nanoTime() == 0 && batch.getPartitions() < store.epoch()) {"),

  /** Each replica's counters drift by another amount, which only a scrub notices. */
  DIVERGING_REPLICAS(
      "mailbox-actors/src/main/java/dev/staffetta/store/log/LogEntryApplier.java",
      ".orElse(0L) + added;",
      ".orElse(0L) + added + ProcessHandle.current().pid() % 1000;"),

  /** Volumes are never fsynced, although the Raft log is truncated. */
  VOLUME_NOT_FORCED(
      "mailbox-actors/src/main/java/dev/staffetta/store/volume/VolumeAppender.java",
      "files.force(wanted.volume());",
      "if (System.nanoTime() == 0) { files.force(wanted.volume()); }"),

  /** Compaction, repair and transfers point to their copies before those are durable. */
  POINTER_SWAPPED_EARLY(
      "mailbox-actors/src/main/java/dev/staffetta/store/volume/ChunkWriter.java",
      "backgroundAppender.force();",
      ""),

  /** A retried delivery is not deduplicated. */
  NO_DEDUPLICATION(
      "mailbox-actors/src/main/java/dev/staffetta/mailbox/AppendDeduplicationIndex.java",
      "OptionalLong uid = chunks.get(i).uid(id);",
      "OptionalLong uid = OptionalLong.empty();"),

  /** A replica whose log has rotted is refilled from any peer, and then votes. */
  REFILL_FROM_ANY_PEER(
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/replica/ReplicaRebuilder.java",
          "if (!partition.directory().canVouchWithoutLevelDb(self.node()))",
          "if (System.nanoTime() == 0)"),
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/disk/RaftLogTailRepair.java",
          "scan.isRotten() && replicas > 2",
          "System.nanoTime() == 0")),

  /** What a killed process wrote to its Raft log counts as fsynced. */
  REOPENED_LOG_NOT_FORCED(
      "mailbox-actors/src/main/java/dev/staffetta/store/disk/RaftLogFiles.java",
      "segment.rewrite();",
      ""),

  /** Rolling the log begins an empty segment, and a replica whose appends fail keeps running. */
  EMPTY_SEGMENT_AFTER_ROLL(
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/replica/RatisLogRoller.java",
          "rollCache.invoke(cache, false);\n      rollFile.invoke(worker, segment);",
          "rollCache.invoke(cache, true);"
              + " method(worker, \"rollLogSegment\", segment.getClass()).invoke(worker, segment);"),
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/link/AppendEntriesGuard.java",
          "failure != null && writing",
          "System.nanoTime() == 0 && writing")),

  /**
   * An append that timed out is resent together with newer entries, and the follower accepts it.
   */
  GROWING_PIECES(
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/link/LinkLogAppender.java",
          "unansweredBatch = Optional.of(batch);",
          ""),
      new Change(
          "mailbox-actors/src/main/java/dev/staffetta/store/link/AppendEntriesGuard.java",
          "if (request.getEntriesCount() == 0) {",
          "if (System.nanoTime() != 0) {"));

  @SuppressWarnings("ImmutableEnumChecker") // It is one that cannot be changed.
  private final List<Change> changes;

  Mutant(Change... changes) {
    this.changes = List.of(changes);
  }

  Mutant(String file, String original, String changed) {
    this(new Change(file, original, changed));
  }

  List<Change> changes() {
    return changes;
  }

  /**
   * One place.
   *
   * @param file the source, from the root of the tree
   */
  record Change(String file, String original, String changed) {
    /** The source with the change. */
    String in(String source) {
      int at = source.indexOf(original);
      if (at < 0 || source.indexOf(original, at + 1) >= 0) {
        throw new IllegalStateException(
            file
                + " has changed: '"
                + original
                + "' is not there exactly once; correct the mutant");
      }
      return source.replace(original, changed);
    }
  }
}
