package dev.staffetta.store.disk;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory in which Ratis stores a Raft group. It is inspected before Ratis opens it, because
 * what a crash or a full disk leaves there could prevent the group from starting.
 */
public record RaftGroupDirectory(Path root, String partition) {
  private static final Logger log = LoggerFactory.getLogger(RaftGroupDirectory.class);

  /** The file in which Ratis stores the term and the vote. */
  private static final String META_FILE = "raft-meta";

  /** The file in which Ratis stores the peers, as a log entry with its term. */
  private static final String PEERS_FILE = META_FILE + ".conf";

  /**
   * How far above the last known term a sole peer restarts after losing its term. Nearly every
   * election is recorded, so no term in the log can be that high.
   */
  private static final long LOST_TERM_INCREMENT = 1_000;

  public boolean exists() {
    return Files.isDirectory(root);
  }

  /**
   * Repairs what can be repaired. An interrupted removal is completed. A group with neither a term
   * nor a log was never fully created and has acknowledged nothing, so it is deleted, to be
   * recreated. A group that has lost its term may have voted for another peer, so it may continue
   * only if it has no other peers.
   *
   * @return why the group must not be started; empty if it may be, provided it still exists
   */
  public Optional<String> inspectAndRepair(String node) throws IOException {
    if (Files.exists(removalMarker())) {
      log.warn("{} was being removed, resuming the removal", partition);
      remove();
      return Optional.empty();
    }
    if (!exists()) {
      return Optional.empty();
    }
    if (Files.exists(damageMarker())) {
      return Optional.of(partition + ": " + Files.readString(damageMarker()).strip());
    }
    Path meta = current().resolve(META_FILE);
    if (!Files.exists(meta)) {
      if (hasLog()) {
        return Optional.of(partition + " has a log but no term: " + meta + " is missing");
      }
      log.warn("{} was not fully created, recreating it", partition);
      deleteAll();
      return Optional.empty();
    }
    return Files.size(meta) == 0 ? restoreTerm(meta, node) : Optional.empty();
  }

  /** The names of the peers recorded in the directory; empty if none are recorded. */
  public List<String> peers() {
    return configuration().getConfigurationEntry().getPeersList().stream()
        .map(peer -> peer.getId().toStringUtf8())
        .toList();
  }

  /** How many replicas the group has. It may be any number if this node is not recorded as one. */
  public int replicaCount(String node) {
    List<String> peers = peers();
    return peers.contains(node) ? peers.size() : Integer.MAX_VALUE;
  }

  /** The peers recorded in the directory, with their addresses; empty if none are recorded. */
  public List<RaftPeer> raftPeers() {
    return configuration().getConfigurationEntry().getPeersList().stream()
        .map(ProtoUtils::toRaftPeer)
        .toList();
  }

  /**
   * Whether the term and the log prove what the replica has voted for and acknowledged, even if its
   * LevelDB is replaced by an older one. An empty log proves nothing, but in a group of two the
   * other peer has every committed entry. Reads the whole log, which must be closed, and truncates
   * an interrupted write.
   */
  public boolean canVouchWithoutLevelDb(String node) throws IOException {
    Path meta = current().resolve(META_FILE);
    RaftLogFiles raftLog = new RaftLogFiles(current());
    try {
      raftLog.truncateTornTail(replicaCount(node));
      return Files.exists(meta)
          && Files.size(meta) > 0
          && (raftLog.requireIntactAfter(-1) >= 0 || peers().size() == 2);
    } catch (DamagedReplicaException e) {
      return false;
    }
  }

  /** Marks the replica as damaged, so that it is not started again. */
  public void markDamaged(String reason) {
    try {
      if (exists() && !Files.exists(damageMarker())) {
        Files.writeString(damageMarker(), reason + System.lineSeparator());
      }
    } catch (IOException e) {
      log.warn("{}: cannot mark it as damaged", partition, e);
    }
  }

  /** Removes the damage marker. */
  public void clearDamaged() throws IOException {
    Files.deleteIfExists(damageMarker());
  }

  private RaftProtos.LogEntryProto configuration() {
    try (InputStream in = Files.newInputStream(current().resolve(PEERS_FILE))) {
      return RaftProtos.LogEntryProto.parseFrom(in);
    } catch (NoSuchFileException | InvalidProtocolBufferException e) {
      return RaftProtos.LogEntryProto.getDefaultInstance();
    } catch (IOException e) {
      log.warn("{}: its peers cannot be read", partition, e);
      return RaftProtos.LogEntryProto.getDefaultInstance();
    }
  }

  /**
   * Makes a node the only peer of a group that is not open, by writing a configuration entry with
   * an index after the end of the log: Ratis uses the last configuration that it finds.
   *
   * @param setAsideDirectory where the unreadable part of the log is kept
   * @return false if the node was not a peer
   */
  public boolean makeSolePeer(String node, Path setAsideDirectory) throws IOException {
    RaftProtos.LogEntryProto before = configuration();
    Optional<RaftProtos.RaftPeerProto> self =
        before.getConfigurationEntry().getPeersList().stream()
            .filter(peer -> peer.getId().toStringUtf8().equals(node))
            .findFirst();
    if (self.isEmpty()) {
      return false;
    }
    RaftLogTailRepair.truncateAtFirstDamage(current(), setAsideDirectory);
    // The log may be empty, because an installed snapshot replaces it.
    long last = RaftLogTailRepair.lastCompleteIndex(current()).orElse(-1);
    if (before.getIndex() > last && peers().equals(List.of(node))) {
      return true;
    }
    DurableFile.write(
        current().resolve(PEERS_FILE),
        RaftProtos.LogEntryProto.newBuilder()
            .setTerm(before.getTerm())
            .setIndex(Math.max(last, before.getIndex()) + 1)
            .setConfigurationEntry(
                RaftProtos.RaftConfigurationProto.newBuilder().addPeers(self.get()))
            .build()
            .toByteArray());
    return true;
  }

  private Optional<String> restoreTerm(Path meta, String node) throws IOException {
    if (!peers().equals(List.of(node))) {
      return Optional.of(
          partition
              + " has lost its term ("
              + meta
              + " is empty, a full disk does that): this replica has to be replaced");
    }
    long term = configuration().getTerm() + LOST_TERM_INCREMENT;
    log.warn(
        "{} has lost its term, which a full disk can cause: continuing in term {}",
        partition,
        term);
    writeTerm(term, node);
    return Optional.empty();
  }

  /** Sets the term of a group that is not running, and whose only peer is this node. */
  public void raiseTerm(long term) throws IOException {
    writeTerm(term, "");
  }

  private void writeTerm(long term, String votedFor) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("term", Long.toString(term));
    properties.setProperty("votedFor", votedFor);
    StringWriter text = new StringWriter();
    properties.store(text, "");
    DurableFile.write(current().resolve(META_FILE), text.toString());
  }

  /** The directory in which a split assembles the new group. */
  public RaftGroupDirectory staging() {
    return new RaftGroupDirectory(root.resolveSibling(root.getFileName() + ".split"), partition);
  }

  /**
   * Initializes a group with an empty log, whose state machine has applied everything up to {@code
   * last}.
   */
  public void initialize(List<RaftPeer> peers, TermIndex last) throws IOException {
    Files.createDirectories(current());
    writeTerm(last.getTerm(), "");
    RaftProtos.RaftConfigurationProto.Builder members =
        RaftProtos.RaftConfigurationProto.newBuilder();
    peers.forEach(peer -> members.addPeers(peer.getRaftPeerProto()));
    DurableFile.write(
        current().resolve(PEERS_FILE),
        RaftProtos.LogEntryProto.newBuilder()
            .setTerm(last.getTerm())
            .setIndex(last.getIndex())
            .setConfigurationEntry(members)
            .build()
            .toByteArray());
    DurableFile.forceDirectory(root);
  }

  /** Permanently records that this node has had a replica of the group, or is about to get one. */
  public void markUsed() throws IOException {
    if (!Files.exists(usedMarker())) {
      Files.createDirectories(root.getParent());
      DurableFile.write(usedMarker(), "");
    }
  }

  /** Whether this node may have voted or acknowledged entries in the group. */
  public boolean wasUsed() {
    return exists() || Files.exists(usedMarker());
  }

  private Path usedMarker() {
    return root.resolveSibling(root.getFileName() + ".used");
  }

  /** Marks the group as being removed, so that whatever a crash leaves of it is deleted. */
  public void beginRemoval() throws IOException {
    Files.createDirectories(root.getParent());
    if (!Files.exists(removalMarker())) {
      Files.createFile(removalMarker());
    }
  }

  /** Deletes whatever exists of the group, which must not be running. */
  public void remove() throws IOException {
    deleteAll();
    Files.deleteIfExists(removalMarker());
  }

  /** Moves the directory to that of another group. The group must not be running. */
  public void moveTo(RaftGroupDirectory other) throws IOException {
    // The volumes go first: after a crash in between, the caller finds the group unmoved and
    // repeats.
    Optional<Path> volumes = separateVolumes();
    if (volumes.isPresent()) {
      if (other.exists()) {
        throw new FileAlreadyExistsException(other.root.toString());
      }
      other.deleteAll();
      Files.move(
          volumes.get(),
          new ReplicaDirectory(other.root).volumes(),
          StandardCopyOption.ATOMIC_MOVE);
      DurableFile.forceDirectory(volumes.get().getParent());
    }
    Files.move(root, other.root, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.forceDirectory(root.getParent());
  }

  /** As {@link #moveTo}, for a group that may be missing or half removed. */
  public void renameTo(RaftGroupDirectory other) throws IOException {
    if (Files.exists(removalMarker())) {
      remove();
    } else if (exists()) {
      moveTo(other);
    }
  }

  /**
   * Moves whatever exists of the group out of the way. The group must not be running.
   *
   * @param directory holds the groups that were set aside; created if missing
   * @return the new location; empty if there was nothing to move
   */
  public Optional<Path> setAside(Path directory) throws IOException {
    if (!exists()) {
      return Optional.empty();
    }
    Files.createDirectories(directory);
    Path target = Files.createTempDirectory(directory, partition.replace(' ', '-') + "-");
    Optional<Path> volumes = separateVolumes();
    if (volumes.isPresent()) {
      Path kept =
          volumes.get().resolveSibling(VolumeLocation.SET_ASIDE_PREFIX + target.getFileName());
      Files.move(volumes.get(), kept);
      Files.createSymbolicLink(target.resolve("volumes"), kept);
    }
    Files.move(root, target.resolve(root.getFileName()));
    return Optional.of(target);
  }

  private Path damageMarker() {
    return root.resolve("damaged");
  }

  private Path removalMarker() {
    return root.resolveSibling(root.getFileName() + ".removal");
  }

  private Path current() {
    return root.resolve("current");
  }

  private boolean hasLog() throws IOException {
    if (!Files.isDirectory(current())) {
      return false;
    }
    try (Stream<Path> files = Files.list(current())) {
      return files.anyMatch(f -> f.getFileName().toString().startsWith("log_"));
    }
  }

  private void deleteAll() throws IOException {
    Optional<Path> volumes = separateVolumes();
    if (volumes.isPresent()) {
      ReplicaDirectory.delete(volumes.get());
      DurableFile.forceDirectory(volumes.get().getParent());
    }
    ReplicaDirectory.delete(root);
  }

  /** The group's volumes, if it has any outside its directory. */
  private Optional<Path> separateVolumes() {
    return Optional.of(new ReplicaDirectory(root).volumeRoot())
        .filter(VolumeRoot::isSeparate)
        .map(all -> all.volumes(root.getFileName().toString()))
        .filter(Files::isDirectory);
  }
}
