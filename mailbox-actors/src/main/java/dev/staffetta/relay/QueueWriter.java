package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.RelayQueueCommand.Write;
import dev.staffetta.sharding.EntityRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Collects a queue's pending writes. Also tracks which items change while they are being read for
 * an update.
 */
final class QueueWriter {
  /**
   * How long something waits to be written with something else, when nobody waits for it. What a
   * server has taken is sent again by who dies meanwhile (RFC 1047).
   */
  private static final Duration MAX_WRITE_DELAY = Duration.ofMillis(50);

  private final ActorContext<RelayQueueCommand> context;
  private final TimerScheduler<RelayQueueCommand> timers;

  /** Has things written in their order, together with what comes meanwhile. */
  private final Consumer<Write<?>> queue;

  /** Changed while items to be operated on were read. */
  private final Set<ContentId> touched = new HashSet<>();

  private int readers;

  /** For the next write, whatever that is for. */
  private final List<Write<?>> waiting = new ArrayList<>();

  private boolean isTimed;

  /** For the queue whose context and timers these are. */
  QueueWriter(
      ActorContext<RelayQueueCommand> context,
      TimerScheduler<RelayQueueCommand> timers,
      Consumer<Write<?>> queue) {
    this.context = context;
    this.timers = timers;
    this.queue = queue;
  }

  /** Writes a change that makes no refusal necessary, and goes on when it is durable. */
  void write(QueueChange change, Runnable then) {
    write(List.of(change), then, () -> {});
  }

  /**
   * Writes changes, and goes on when they are durable. Without any it goes on when it is sure that
   * what was read is still so.
   *
   * @param refused is run instead, when there is no room
   */
  void write(List<QueueChange> changes, Runnable then, Runnable refused) {
    flushPending();
    queue.accept(toWrite(changes, then, refused));
  }

  private Write<Done> toWrite(List<QueueChange> changes, Runnable then, Runnable refused) {
    return new Write<>(changes, Done.getInstance(), context.getSystem().ignoreRef(), then, refused);
  }

  /** Has written what waits for another write. */
  void flushPending() {
    waiting.forEach(queue);
    waiting.clear();
  }

  /** It has waited long enough. */
  void onWriteDelayElapsed() {
    isTimed = false;
    flushPending();
  }

  /** Answers when all that is to be written by now is durable, and this queue is the only one. */
  <R> void answer(EntityRequest<R> question, R answer) {
    flushPending();
    queue.accept(new Write<>(List.of(), answer, question.replyTo(), () -> {}, () -> {}));
  }

  /**
   * Writes what has become of an item. Whoever reads items while that is not yet written may read
   * it as it was, so it has changed for those too who began when the write was already under way.
   */
  void write(QueueItem before, QueueChange change, Runnable then) {
    waiting.add(toWrite(before, change, then));
    flushPending();
  }

  /**
   * The same, with the next write or a little later: an entry of the log costs as much as all else
   * that is done for a message.
   */
  void writeWithNext(QueueItem before, QueueChange change, Runnable then) {
    waiting.add(toWrite(before, change, then));
    if (!isTimed) {
      isTimed = true;
      timers.startSingleTimer(Signal.WRITE, Signal.WRITE, MAX_WRITE_DELAY);
    }
  }

  private Write<Done> toWrite(QueueItem before, QueueChange change, Runnable then) {
    touch(before);
    return toWrite(
        List.of(change),
        () -> {
          touch(before);
          then.run();
        },
        () -> {});
  }

  private void touch(QueueItem item) {
    if (readers > 0) {
      touched.add(item.id());
    }
  }

  /** Items are being read by somebody who is going to change them. */
  void startReading() {
    readers++;
  }

  /** They have been read; returns those that may have changed meanwhile. */
  Set<ContentId> endReading() {
    Set<ContentId> changed = Set.copyOf(touched);
    readers--;
    if (readers == 0) {
      touched.clear();
    }
    return changed;
  }
}
