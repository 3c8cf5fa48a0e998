package dev.staffetta.nemesis.fault;

/** Places inside the recoveries other than a split. */
public enum RecoveryStep implements Step {
  /** A candidate is about to ask for votes. */
  CANDIDACY("org.apache.ratis.server.impl.LeaderElection", "submitRequests"),
  /** A candidate has won, and has not written an entry yet. */
  ELECTED("org.apache.ratis.server.impl.LeaderElection", "changeToLeader"),
  /** A damaged replica has left its group and is deleted, and the new one has not joined. */
  REJOIN("dev.staffetta.store.replica.ReplicaRebuilder", "addReplica"),
  /** The missing bodies have arrived, and the keys have not. */
  SNAPSHOT_BEGUN("dev.staffetta.store.snapshot.SnapshotReceiver", "beginTransfer"),
  /** The whole snapshot has arrived, and is not marked as complete. */
  SNAPSHOT_RECEIVED("dev.staffetta.store.snapshot.SnapshotReceiver", "commitIncoming"),
  /** Raft has accepted the snapshot, and LevelDB is not replaced yet. */
  SNAPSHOT_INSTALL("dev.staffetta.store.log.PartitionStateMachine", "installReceived"),
  /** LevelDB is about to be rewritten with a new key. */
  REKEY_METADATA("dev.staffetta.store.replica.ReplicaRewriter", "step"),
  /** LevelDB has the new key, and a volume is next. */
  REKEY_VOLUME("dev.staffetta.store.replica.ReplicaRewriter", "rewriteNext"),
  /** A rotation or an erasure is about to close the Raft log's open segment, to delete it. */
  DELETE_LOG("dev.staffetta.store.replica.RaftLogEraser", "roll"),
  /** An erasure is compacting LevelDB. */
  ERASE_METADATA("dev.staffetta.store.replica.ReplicaEraser", "isHeldByViews"),
  /** An erasure has deleted the Raft log, and LevelDB's old tables are next. */
  ERASE_TABLES("dev.staffetta.store.replica.ReplicaEraser", "deleteReplacedFiles"),
  /** A restore has created a folder, and a batch of its messages has arrived. */
  RESTORE_MESSAGES("dev.staffetta.backup.restore.NodeRestoreTarget", "append");

  private final String className;
  private final String method;

  RecoveryStep(String className, String method) {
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
}
