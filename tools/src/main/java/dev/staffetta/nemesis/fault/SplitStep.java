package dev.staffetta.nemesis.fault;

/** The steps of a partition's split. */
public enum SplitStep implements Step {
  /** Before the split entry is proposed. */
  PROPOSE("dev.staffetta.store.replica.PartitionSplitter", "writeEntry"),
  /** The entry is committed, and not applied yet. */
  APPLY("dev.staffetta.store.log.PartitionStateMachine", "splitting"),
  /** The checkpoint has LevelDB's files, and no volumes yet. */
  CHECKPOINT("dev.staffetta.store.volume.ChunkWriter", "linkInto"),
  /** The child's directory is complete, and the parent has not recorded the split. */
  PARENT_WRITE("dev.staffetta.store.log.PartitionStateMachine", "applyTo"),
  /** Before the child's Raft group starts and holds its first election. */
  FIRST_ELECTION("dev.staffetta.store.replica.PartitionSplitter", "reopen"),
  /** A leader has deleted some of the other half's keys. */
  CLEAN_UP("dev.staffetta.store.replica.SplitCleaner", "markForSweep");

  private final String className;
  private final String method;

  SplitStep(String className, String method) {
    this.className = className;
    this.method = method;
  }

  @Override
  public String className() {
    return className;
  }

  @Override
  public String method() {
    return method;
  }

  /** Whether every replica takes this step, and not only a leader. */
  public boolean isOnEveryReplica() {
    return this != PROPOSE && this != CLEAN_UP;
  }
}
