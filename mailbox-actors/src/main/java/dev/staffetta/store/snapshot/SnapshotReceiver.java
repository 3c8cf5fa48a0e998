package dev.staffetta.store.snapshot;

import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.proto.SnapshotChunk;
import dev.staffetta.store.proto.SnapshotReply;
import dev.staffetta.store.snapshot.TransferSpaceGuard.InsufficientSpaceException;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a replica that is empty, or too far behind for the log, up to the state of another.
 *
 * <p>First the missing message bodies are fetched into the present replica ({@link
 * ChunkPrefetcher}). Then comes a snapshot with checksums in their place, and with it the few
 * bodies that are still missing. If either side does not use volumes, the snapshot has all bytes
 * instead.
 *
 * <p>A broken connection is retried for a while, and the transfer resumes from the same source as
 * long as that keeps it open, even after a leader change, since the former leader continues as a
 * follower. Otherwise it restarts. Partial data is never read: it is installed only when it is
 * complete, verified and on disk.
 */
public final class SnapshotReceiver implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotReceiver.class);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  /** How long one waits for its turn at the source. */
  private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(10);

  /** How often a chunk may come damaged in a row. */
  private static final int MAX_DAMAGED_CHUNKS = 3;

  /** How long what came is kept, for the transfer to go on. */
  private static final Duration RESUME_WINDOW = Duration.ofSeconds(50);

  private final String name;
  private final RaftGroupId group;
  private final SnapshotTransferManager transfers;
  private final LevelDbStore.OpenOptions shape;
  private final Supplier<ReplicaStore> present;
  private final TransferSpaceGuard space;

  /** Guarded by this, as all below. */
  private Optional<CompletableFuture<TermIndex>> wanted = Optional.empty();

  private Optional<IncomingReplica> incoming = Optional.empty();

  /** The last one that was committed, and waits to be installed. */
  private Optional<IncomingReplica> committed = Optional.empty();

  private Optional<Thread> working = Optional.empty();
  private boolean closed;
  private Optional<PartitionStatus.Transfer> progress = Optional.empty();

  public SnapshotReceiver(
      String name,
      RaftGroupId group,
      SnapshotTransferManager transfers,
      LevelDbStore.OpenOptions shape,
      Supplier<ReplicaStore> present) {
    this.present = present;
    this.name = name;
    this.group = group;
    this.transfers = transfers;
    this.shape = shape;
    this.space = new TransferSpaceGuard(name, transfers.room());
  }

  /** Whether it has something to do. */
  public synchronized boolean isWanted() {
    return wanted.filter(result -> !result.isDone()).isPresent();
  }

  /** How far the transfer under way has come. */
  public synchronized Optional<PartitionStatus.Transfer> progress() {
    return progress;
  }

  /**
   * Fetches all that {@code source} has, or goes on with what was begun.
   *
   * @param atLeast what the snapshot has to include
   * @return completes with the last entry that is in it, when it waits to take its place; fails
   *     when it did not come, and may then be called again
   */
  public synchronized CompletableFuture<TermIndex> receive(
      ReplicaDirectory directory, RaftPeer source, long atLeast) {
    if (closed) {
      return CompletableFuture.failedFuture(new IOException("the replica is closed"));
    }
    CompletableFuture<TermIndex> result = new CompletableFuture<>();
    wanted = Optional.of(result);
    try {
      transfers.receive(() -> run(result, directory, source, atLeast));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new IOException("the node is stopping", e));
    }
    return result;
  }

  /** Gives the transfer up for now; what came is kept for a while, for it to go on. */
  public synchronized void interrupt(String because) {
    wanted.ifPresent(result -> result.completeExceptionally(new IOException(because)));
    wanted = Optional.empty();
  }

  /** Throws away a snapshot that arrived but will not be installed. */
  public synchronized void discardReceived(ReplicaDirectory directory, TermIndex received) {
    if (closed
        || working.isPresent()
        || committed.filter(whole -> whole.at().equals(received)).isEmpty()) {
      return;
    }
    try {
      directory.uncommitReceived();
      committed.get().drop();
      committed = Optional.empty();
    } catch (IOException e) {
      log.warn("{}: cannot delete the snapshot that is not needed", name, e);
    }
  }

  /** Gives the transfer up for good, and waits until nothing of it is open. */
  @Override
  public synchronized void close() {
    closed = true;
    interrupt("the replica is closed");
    boolean interrupted = false;
    working.ifPresent(Thread::interrupt);
    while (working.isPresent()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    dropIncoming();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean begin(CompletableFuture<TermIndex> result) {
    while (working.isPresent() && !result.isDone()) {
      try {
        // One that was given up notices soon.
        TimeUnit.MILLISECONDS.timedWait(this, RETRY_DELAY.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    if (result.isDone()) {
      return false;
    }
    working = Optional.of(Thread.currentThread());
    return true;
  }

  private synchronized void end() {
    working = Optional.empty();
    progress = Optional.empty();
    notifyAll();
  }

  private void run(
      CompletableFuture<TermIndex> result,
      ReplicaDirectory directory,
      RaftPeer source,
      long atLeast) {
    if (!begin(result)) {
      result.completeExceptionally(new IOException("the node is stopping"));
      return;
    }
    Runnable tell;
    try {
      TermIndex received = fetch(result, directory, source, atLeast);
      log.info("{}: received as of entry {}", name, received);
      tell =
          () -> {
            if (!result.complete(received)) {
              discardReceived(directory, received);
            }
          };
    } catch (InterruptedException e) {
      tell = () -> result.completeExceptionally(new IOException("the node is stopping", e));
    } catch (InsufficientSpaceException e) {
      space.logRefusal(source, e);
      tell = () -> failLater(result, e);
    } catch (IOException | RuntimeException e) {
      if (!result.isDone()) {
        log.warn("{}: could not be fetched from {}: {}", name, source, e.toString());
      }
      tell = () -> result.completeExceptionally(e);
    } finally {
      // Before anybody is told: whoever hears of it may begin another.
      end();
    }
    tell.run();
  }

  /** Not at once: whoever wants it would ask again at once. */
  private void failLater(CompletableFuture<TermIndex> result, InsufficientSpaceException why) {
    try {
      transfers.after(transfers.room().retryDelay(), () -> result.completeExceptionally(why));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new IOException("the node is stopping", e));
    }
  }

  private TermIndex fetch(
      CompletableFuture<TermIndex> result,
      ReplicaDirectory directory,
      RaftPeer source,
      long atLeast)
      throws IOException, InterruptedException {
    Optional<IncomingReplica> begun = begun(atLeast);
    if (begun.isPresent()) {
      log.info("{}: resuming the snapshot transfer from {}", name, begun.get().source());
      try {
        if (fetch(result, begun.get())) {
          return finish(directory, begun.get());
        }
      } catch (InsufficientSpaceException e) {
        throw e;
      } catch (IOException e) {
        if (result.isDone() || begun.get().source().getId().equals(source.getId())) {
          throw e;
        }
        log.info("{}: {} cannot resume the transfer: {}", name, begun.get().source(), e.toString());
      }
    }
    dropIncoming();
    IncomingReplica anew = beginAnew(directory, source, prefetch(result, source));
    log.info("{}: fetching a snapshot from {}", name, source);
    if (!fetch(result, anew)) {
      dropIncoming();
      throw new IOException(source + " does not know the transfer it began");
    }
    if (anew.at().getIndex() < atLeast) {
      dropIncoming();
      throw new IOException(source + " has it as of " + anew.at() + " only, not " + atLeast);
    }
    return finish(directory, anew);
  }

  /** Returns the replica if it now has the bodies; otherwise the snapshot must bring them. */
  private Optional<ReplicaStore> prefetch(CompletableFuture<TermIndex> result, RaftPeer source)
      throws IOException {
    ReplicaStore local = present.get();
    if (!local.usesVolumes()) {
      return Optional.empty();
    }
    log.info("{}: fetching missing message bodies from {}", name, source);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    try (SourceConnection connection = connect(result, source)) {
      ChunkPrefetcher prefetcher =
          new ChunkPrefetcher(
              connection::ask,
              local,
              bytes -> requireWanted(result, bytes),
              done -> {
                space.require(done.ofBytes() - done.bytes(), isFirst.getAndSet(false));
                show(done);
              });
      return prefetcher.run() ? Optional.of(local) : Optional.empty();
    } finally {
      space.release();
    }
  }

  private SourceConnection connect(CompletableFuture<TermIndex> result, RaftPeer source)
      throws IOException {
    return new SourceConnection(name, transfers, transfers.connect(group, source), result::isDone);
  }

  /** Paces work on the local disk. */
  private void requireWanted(CompletableFuture<TermIndex> result, long bytes) {
    try {
      transfers.backgroundRate().acquire(bytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted", e);
    }
    if (result.isDone()) {
      throw new StoreException("the transfer was cancelled");
    }
  }

  private synchronized Optional<IncomingReplica> begun(long atLeast) {
    return incoming.filter(i -> i.nextNumber() > 0 && i.at().getIndex() >= atLeast);
  }

  private synchronized IncomingReplica beginAnew(
      ReplicaDirectory directory, RaftPeer source, Optional<ReplicaStore> volumes)
      throws IOException {
    IncomingReplica anew = IncomingReplica.begin(directory.incoming(), shape, source, volumes);
    incoming = Optional.of(anew);
    return anew;
  }

  private synchronized void dropIncoming() {
    incoming.ifPresent(IncomingReplica::drop);
    incoming = Optional.empty();
  }

  /** Drops what came, if nobody went on with it. */
  private synchronized void dropIfIdle(IncomingReplica idle, long number) {
    if (working.isEmpty()
        && incoming.filter(i -> i == idle && i.nextNumber() == number).isPresent()) {
      dropIncoming();
    }
  }

  /** Returns whether all came; otherwise the source does not know the transfer. */
  private boolean fetch(CompletableFuture<TermIndex> result, IncomingReplica into)
      throws IOException, InterruptedException {
    try (SourceConnection connection = connect(result, into.source())) {
      long lastChunk = System.nanoTime();
      int damaged = 0;
      boolean isFirst = true;
      while (!into.isComplete()) {
        SnapshotReply reply = connection.ask(into.request());
        switch (reply.getReplyCase()) {
          case CHUNK -> {
            requireRoom(connection, into, reply.getChunk(), isFirst);
            isFirst = false;
            damaged = take(into, reply.getChunk(), connection::ask) ? 0 : damaged + 1;
            if (damaged >= MAX_DAMAGED_CHUNKS) {
              dropIncoming();
              throw new IOException(
                  "chunk " + into.nextNumber() + " came damaged " + damaged + " times");
            }
            lastChunk = System.nanoTime();
          }
          case BUSY -> {
            if (System.nanoTime() - lastChunk > QUEUE_TIMEOUT.toNanos()) {
              throw new IOException(
                  "no transfer slot within " + QUEUE_TIMEOUT.toMinutes() + " minutes");
            }
            Thread.sleep(RETRY_DELAY.toMillis());
          }
          case UNKNOWN, LIST, RECORDS, DIGEST, REPLY_NOT_SET -> {
            return false;
          }
        }
      }
      if (into.hasChecksumsOnly()) {
        // The source keeps its snapshot open for contents that may still be asked for.
        connection.cancel(into);
      }
      return true;
    } finally {
      space.release();
      if (!into.isComplete()) {
        keepForAWhile(into);
      }
    }
  }

  /** The first chunk says how much is to come; while it comes, others fill the disk too. */
  private void requireRoom(
      SourceConnection connection, IncomingReplica into, SnapshotChunk chunk, boolean isFirst)
      throws InsufficientSpaceException {
    long present = into.hasChecksumsOnly() ? chunk.getBytesSoFar() : into.progress().bytes();
    try {
      space.require(chunk.getBytesInAll() - present, isFirst);
    } catch (InsufficientSpaceException e) {
      connection.cancel(into);
      dropIncoming();
      throw e;
    }
  }

  /** Returns false when the chunk was damaged. */
  private boolean take(IncomingReplica into, SnapshotChunk chunk, ChunkProtocol.Peer peer)
      throws IOException {
    try {
      into.take(chunk, peer);
      show(into.progress());
      return true;
    } catch (IncomingReplica.DamagedChunkException e) {
      log.warn("{}: {} (from {})", name, e.getMessage(), into.source());
      return false;
    } catch (IOException | RuntimeException e) {
      dropIncoming();
      throw e;
    }
  }

  private void keepForAWhile(IncomingReplica begun) {
    long number = begun.nextNumber();
    try {
      transfers.after(RESUME_WINDOW, () -> dropIfIdle(begun, number));
    } catch (RejectedExecutionException e) {
      log.debug("{}: the node is stopping", name, e);
    }
  }

  private synchronized void show(PartitionStatus.Transfer done) {
    progress = Optional.of(done);
  }

  private synchronized TermIndex finish(ReplicaDirectory directory, IncomingReplica whole)
      throws IOException {
    try {
      whole.finish();
      directory.commitIncoming();
      committed.ifPresent(IncomingReplica::drop);
      committed = Optional.of(whole);
      incoming = Optional.empty();
      return whole.at();
    } catch (IOException | RuntimeException e) {
      dropIncoming();
      throw e;
    }
  }
}
