package dev.staffetta.store.log;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.RequirementNotMetException;
import dev.staffetta.store.keys.StaleLayoutException;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.Answers;
import dev.staffetta.store.proto.Batch;
import dev.staffetta.store.proto.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Combines a partition's writes into log entries. While one entry is in flight, arriving batches
 * wait and go together in the next, because Raft's cost is per entry, not per byte. Their order is
 * preserved. {@link GroupCommitScheduler} decides when an entry is sent.
 *
 * <p>Callers' threads only enqueue; entries are built and results delivered on the writer's single
 * thread, one task at a time.
 */
public final class PartitionWriter {
  /** What carries an entry to the log and its answers back. */
  public interface Log extends Function<byte[], CompletionStage<ByteBuffer>> {}

  /**
   * How large an entry can be: what a Raft appender takes at once is 1 MiB, and it adds some bytes
   * of its own.
   */
  public static final int MAX_ENTRY_BYTES = (1 << 20) - (16 << 10);

  /** So much costs more than its entry does, and waits for no round. */
  private static final int IMMEDIATE_SEND_BYTES = 256 << 10;

  private record QueuedWrite(
      Batch batch, int bytes, boolean makesRoom, CompletableFuture<Void> done) {}

  private final String name;
  private final long maxQueuedBytes;
  private final Log raft;
  private final GroupCommitScheduler gathering;

  private final LongAdder entries = new LongAdder();
  private final LongAdder batches = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder answeredEntries = new LongAdder();
  private final LongAdder nanosToAnswer = new LongAdder();

  /** Guarded by this, as are the four below. */
  private final ArrayDeque<QueuedWrite> queue = new ArrayDeque<>();

  private List<QueuedWrite> sent = List.of();

  private long queuedBytes;
  private boolean onItsWay;
  private String closedBecause = "";

  public PartitionWriter(
      String name, long maxQueuedBytes, Log raft, GroupCommitScheduler gathering) {
    this.name = name;
    this.maxQueuedBytes = maxQueuedBytes;
    this.raft = raft;
    this.gathering = gathering;
  }

  /** Writes a batch of any size; completes when it is durable, on the writer's thread. */
  public CompletionStage<Void> write(WriteBatch batch) {
    return batch.sizeInBytes() <= MAX_ENTRY_BYTES
        ? write(batch.toProto(), batch.freesSpace())
        : StagedWrite.of(batch).write(this);
  }

  /**
   * Queues a batch that fits an entry.
   *
   * @param makesRoom whether it may be written when the disk is nearly full
   */
  CompletionStage<Void> write(Batch batch, boolean makesRoom) {
    int size = batch.getSerializedSize();
    if (size > MAX_ENTRY_BYTES) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a batch of " + size + " bytes, at most " + MAX_ENTRY_BYTES + " fit an entry"));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    boolean isFirst;
    synchronized (this) {
      if (!closedBecause.isEmpty()) {
        return CompletableFuture.failedFuture(unavailable(closedBecause));
      }
      if (queuedBytes + size > maxQueuedBytes) {
        return CompletableFuture.failedFuture(unavailable("too many writes are waiting"));
      }
      queue.add(new QueuedWrite(batch, size, makesRoom, done));
      queuedBytes += size;
      isFirst = !onItsWay;
      onItsWay = true;
    }
    if (isFirst) {
      sendSoon();
    }
    gathering.onWriteQueued();
    var unused = done.whenComplete((written, failure) -> gathering.onWriteCompleted());
    return done;
  }

  private void sendSoon() {
    if (queuedBytes() >= IMMEDIATE_SEND_BYTES) {
      gathering.execute(this::sendNext);
    } else {
      gathering.withNextRound(this::sendNext);
    }
  }

  /** If not, nothing is on its way any more. */
  private synchronized boolean hasMore() {
    sent = List.of();
    onItsWay = !queue.isEmpty();
    return onItsWay;
  }

  /** Refuses what waits and what comes; what is on its way gets its own answer. */
  public void close(String because) {
    refuse(because, true, false);
  }

  /** Refuses all: what is on its way too, of which nothing more will be heard. */
  public void abort(String because) {
    refuse(because, true, true);
  }

  /** Refuses what waits and what is on its way; what comes later is taken. */
  public void failPending(String because) {
    refuse(because, false, true);
  }

  private void refuse(String because, boolean forEver, boolean withSent) {
    List<QueuedWrite> refused;
    synchronized (this) {
      if (forEver && closedBecause.isEmpty()) {
        closedBecause = because;
      }
      refused = new ArrayList<>(queue);
      queue.clear();
      queuedBytes = 0;
      if (withSent) {
        refused.addAll(sent);
      }
    }
    refused.forEach(w -> w.done().completeExceptionally(unavailable(because)));
  }

  /** Entries sent. */
  public long entries() {
    return entries.sum();
  }

  /** Batches in them. */
  public long batches() {
    return batches.sum();
  }

  /** Bytes in them. */
  public long bytes() {
    return bytes.sum();
  }

  /** Entries that were answered, whatever the answer. */
  public long answeredEntries() {
    return answeredEntries.sum();
  }

  /** From their way into the log to their answers. */
  public long nanosToAnswer() {
    return nanosToAnswer.sum();
  }

  /** Bytes that wait. */
  public synchronized long queuedBytes() {
    return queuedBytes;
  }

  private void sendNext() {
    List<QueuedWrite> taken = takeWhatFits();
    if (taken.isEmpty()) {
      return;
    }
    LogEntry.Builder entry =
        LogEntry.newBuilder()
            .setFormat(
                taken.stream().anyMatch(w -> w.batch().getHasCompressed())
                    ? LogEntryApplier.COMPRESSED_FORMAT
                    : LogEntryApplier.FORMAT)
            .setMakesRoom(taken.stream().allMatch(QueuedWrite::makesRoom));
    taken.forEach(w -> entry.addBatches(w.batch()));
    byte[] data = entry.build().toByteArray();
    entries.increment();
    batches.add(taken.size());
    bytes.add(data.length);
    long sentAtNanos = System.nanoTime();
    CompletionStage<Answers> answered;
    try {
      answered = raft.apply(data).thenApply(PartitionWriter::parse);
    } catch (RuntimeException e) {
      answered = CompletableFuture.failedFuture(e);
    }
    answered.whenCompleteAsync(
        (answers, failure) -> {
          answeredEntries.increment();
          nanosToAnswer.add(System.nanoTime() - sentAtNanos);
          if (failure != null) {
            taken.forEach(w -> w.done().completeExceptionally(failure));
          } else {
            giveOut(taken, answers);
          }
          if (hasMore()) {
            sendSoon();
          }
        },
        gathering);
  }

  /**
   * What makes room and what does not never go together: the one may be refused.
   *
   * @return nothing: nothing waits, and nothing is on its way any more
   */
  private synchronized List<QueuedWrite> takeWhatFits() {
    List<QueuedWrite> taken = new ArrayList<>();
    int size = 0;
    while (!queue.isEmpty()) {
      // A length, a tag, and the format's number come on top.
      size += queue.peek().bytes() + 8;
      if (!taken.isEmpty()
          && (size > MAX_ENTRY_BYTES || queue.peek().makesRoom() != taken.get(0).makesRoom())) {
        break;
      }
      QueuedWrite next = queue.remove();
      queuedBytes -= next.bytes();
      taken.add(next);
    }
    onItsWay = !taken.isEmpty();
    sent = taken;
    return taken;
  }

  private void giveOut(List<QueuedWrite> taken, Answers answers) {
    for (int i = 0; i < taken.size(); i++) {
      QueuedWrite waiting = taken.get(i);
      if (i >= answers.getAnswersCount()) {
        // Applied before a restart, which did not keep what came of it.
        waiting.done().completeExceptionally(unavailable("the outcome of the write is unknown"));
        continue;
      }
      int unmet = answers.getAnswers(i).getUnmet();
      if (answers.getAnswers(i).getPartitions() > 0) {
        waiting
            .done()
            .completeExceptionally(new StaleLayoutException(answers.getAnswers(i).getPartitions()));
      } else if (answers.getAnswers(i).getLost()) {
        waiting
            .done()
            .completeExceptionally(
                unavailable("the leader changed during a large write, try again"));
      } else if (unmet == 0) {
        waiting.done().complete(null);
      } else {
        waiting
            .done()
            .completeExceptionally(
                new RequirementNotMetException(unmet - 1, describe(waiting.batch(), unmet - 1)));
      }
    }
  }

  private String describe(Batch batch, int requirement) {
    return name
        + " refused a write: "
        + (requirement < batch.getRequirementsCount()
            ? batch.getRequirements(requirement).getKind() + " does not hold"
            : "its requirement " + requirement + " does not hold");
  }

  private Refusal unavailable(String because) {
    return new Refusal(Refusal.Code.UNAVAILABLE, name + ": " + because);
  }

  private static Answers parse(ByteBuffer answers) {
    try {
      return Answers.parseFrom(answers);
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("the state machine's answer cannot be read", e);
    }
  }
}
