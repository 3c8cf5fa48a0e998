package dev.staffetta.store.disk;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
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

  /** The term and the vote. */
  private static final String META = "raft-meta";

  /** The peers, as an entry of the log with its term. */
  private static final String PEERS = META + ".conf";

  /**
   * How far above the last known term a lone peer begins again. A term is an election, and nearly
   * every one is noted: none in the log can be as high.
   */
  private static final long TERMS_AHEAD = 1_000;

  public boolean exists() {
    return Files.isDirectory(root);
  }

  /**
   * Puts right what can be put right. A group that was being removed goes. A group without a term
   * and without a log was never finished: nothing was ever promised in it, and it is made anew. A
   * group whose term is lost may have voted for another peer and must not go on as if it had not;
   * if it has no other peers, it can.
   *
   * @return why it must not be started; empty: it may, if it still exists
   */
  public Optional<String> inspectAndRepair(String node) throws IOException {
    if (Files.exists(removal())) {
      log.warn("{} was being removed, resuming the removal", partition);
      remove();
      return Optional.empty();
    }
    if (!exists()) {
      return Optional.empty();
    }
    if (Files.exists(damage())) {
      return Optional.of(partition + ": " + Files.readString(damage()).strip());
    }
    Path meta = current().resolve(META);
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

  /** The nodes that have replicas, as the directory says; none: it does not. */
  public List<String> peers() {
    return configuration().getConfigurationEntry().getPeersList().stream()
        .map(peer -> peer.getId().toStringUtf8())
        .toList();
  }

  /** The nodes that have replicas, with their addresses; none: the directory does not say. */
  public List<RaftPeer> raftPeers() {
    return configuration().getConfigurationEntry().getPeersList().stream()
        .map(ProtoUtils::toRaftPeer)
        .toList();
  }

  /** Notes that what is here is not what was written: it is not to be started again. */
  public void markDamaged(String how) {
    try {
      if (exists() && !Files.exists(damage())) {
        Files.writeString(damage(), how + System.lineSeparator());
      }
    } catch (IOException e) {
      log.warn("{}: cannot mark it as damaged", partition, e);
    }
  }

  /** Takes back that it is damaged. */
  public void clearDamaged() throws IOException {
    Files.deleteIfExists(damage());
  }

  private RaftProtos.LogEntryProto configuration() {
    try (InputStream in = Files.newInputStream(current().resolve(PEERS))) {
      return RaftProtos.LogEntryProto.parseFrom(in);
    } catch (NoSuchFileException | InvalidProtocolBufferException e) {
      return RaftProtos.LogEntryProto.getDefaultInstance();
    } catch (IOException e) {
      log.warn("{}: its peers cannot be read", partition, e);
      return RaftProtos.LogEntryProto.getDefaultInstance();
    }
  }

  /**
   * Makes a node the only peer of a group that is not open, as by an entry behind all others in the
   * log: Ratis takes the last that it finds for the one that holds.
   *
   * @param aside where that is kept which cannot be read of the log
   * @return false: it was no peer
   */
  public boolean makeSolePeer(String node, Path aside) throws IOException {
    RaftProtos.LogEntryProto before = configuration();
    Optional<RaftProtos.RaftPeerProto> self =
        before.getConfigurationEntry().getPeersList().stream()
            .filter(peer -> peer.getId().toStringUtf8().equals(node))
            .findFirst();
    if (self.isEmpty()) {
      return false;
    }
    RaftLogTailRepair.truncateAtFirstDamage(current(), aside);
    // A log may be empty: what came as a whole replaces it.
    long last = RaftLogTailRepair.lastCompleteIndex(current()).orElse(-1);
    if (before.getIndex() > last && peers().equals(List.of(node))) {
      return true;
    }
    DurableFile.write(
        current().resolve(PEERS),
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
    long term = configuration().getTerm() + TERMS_AHEAD;
    log.warn(
        "{} has lost its term, which a full disk can cause: continuing in term {}",
        partition,
        term);
    writeTerm(term, node);
    return Optional.empty();
  }

  private void writeTerm(long term, String votedFor) throws IOException {
    Properties lines = new Properties();
    lines.setProperty("term", Long.toString(term));
    lines.setProperty("votedFor", votedFor);
    StringWriter text = new StringWriter();
    lines.store(text, "");
    DurableFile.write(current().resolve(META), text.toString());
  }

  /** Where the group is put together when a split creates it. */
  public RaftGroupDirectory staging() {
    return new RaftGroupDirectory(root.resolveSibling(root.getFileName() + ".split"), partition);
  }

  /** Makes it a group with an empty log, whose state machine has everything up to an entry. */
  public void initialize(List<RaftPeer> peers, TermIndex last) throws IOException {
    Files.createDirectories(current());
    writeTerm(last.getTerm(), "");
    RaftProtos.RaftConfigurationProto.Builder members =
        RaftProtos.RaftConfigurationProto.newBuilder();
    peers.forEach(peer -> members.addPeers(peer.getRaftPeerProto()));
    DurableFile.write(
        current().resolve(PEERS),
        RaftProtos.LogEntryProto.newBuilder()
            .setTerm(last.getTerm())
            .setIndex(last.getIndex())
            .setConfigurationEntry(members)
            .build()
            .toByteArray());
    DurableFile.forceDirectory(root);
  }

  /** Records for good that this node has had a replica of the group, or is about to get one. */
  public void markUsed() throws IOException {
    if (!Files.exists(usedMark())) {
      Files.createDirectories(root.getParent());
      DurableFile.write(usedMark(), "");
    }
  }

  /** Whether this node may have voted or acknowledged entries in the group. */
  public boolean wasUsed() {
    return exists() || Files.exists(usedMark());
  }

  private Path usedMark() {
    return root.resolveSibling(root.getFileName() + ".used");
  }

  /** Notes that the group is being removed: whatever is left of it after a crash is to go. */
  public void beginRemoval() throws IOException {
    Files.createDirectories(root.getParent());
    if (!Files.exists(removal())) {
      Files.createFile(removal());
    }
  }

  /** Removes what there is of the group, which must not run. */
  public void remove() throws IOException {
    if (exists()) {
      deleteAll();
    }
    Files.deleteIfExists(removal());
  }

  /** Makes it the directory of another group; it must not run. */
  public void moveTo(RaftGroupDirectory other) throws IOException {
    Files.move(root, other.root, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.forceDirectory(root.getParent());
  }

  /** As {@link #moveTo}, for a group that may be missing or half removed. */
  public void renameTo(RaftGroupDirectory other) throws IOException {
    if (Files.exists(removal())) {
      remove();
    } else if (exists()) {
      moveTo(other);
    }
  }

  /**
   * Moves what there is of the group out of the way; it must not run.
   *
   * @param directory of such, made if it is not there
   * @return where it is now; empty: there was nothing
   */
  public Optional<Path> setAside(Path directory) throws IOException {
    if (!exists()) {
      return Optional.empty();
    }
    Files.createDirectories(directory);
    Path place = Files.createTempDirectory(directory, partition.replace(' ', '-') + "-");
    Files.move(root, place.resolve(root.getFileName()));
    return Optional.of(place);
  }

  private Path damage() {
    return root.resolve("damaged");
  }

  private Path removal() {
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
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
