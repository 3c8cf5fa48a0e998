package dev.staffetta.store.leader;

import dev.staffetta.model.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Submits the entries and queries of one partition to Raft, through a {@link SubmitStrategy}.
 *
 * <p>If the outcome is unknown and a retry may reveal it, the same call id is sent again: the retry
 * cache of the leader, and of its successor, deduplicates it into one entry. The cache does not
 * survive a restart, so a caller that needs exactly one effect adds a requirement to the batch.
 * Answered calls are reported with the next request, so that the cache does not hold a minute of
 * writes.
 */
public final class RaftRequestSubmitter {
  private final PartitionGroup group;
  private final SubmitStrategy way;
  private final Duration timeout;
  private final ScheduledExecutorService timer;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong lastCall = new AtomicLong();

  /** Writes that were answered, and the leader's cache does not know it yet. */
  private final Queue<Long> answered = new ConcurrentLinkedQueue<>();

  /** To whom a request goes, and whether it is to be sent again. */
  interface SubmitStrategy {
    /**
     * Sends a request once.
     *
     * @param request lacks the server that it is for
     * @return does not fail
     */
    CompletionStage<Outcome> attempt(RaftClientRequest.Builder request, boolean isRead);

    /** Between two tries. */
    Duration retryDelay(boolean isRead);
  }

  /**
   * What came of a try.
   *
   * @param reply fails where there is none
   * @param isWorthAnother whether the next may end otherwise
   */
  record Outcome(CompletableFuture<RaftClientReply> reply, boolean isWorthAnother) {
    /** A reply, or what there was instead. */
    static Outcome of(RaftClientReply reply, Throwable failure, boolean isWorthAnother) {
      return new Outcome(
          failure == null
              ? CompletableFuture.completedFuture(reply)
              : CompletableFuture.failedFuture(failure),
          isWorthAnother);
    }

    /** Nobody is known who could be asked, or none of them knows. */
    static Outcome leaderUnknown() {
      return new Outcome(CompletableFuture.failedFuture(new TimeoutException()), true);
    }
  }

  /**
   * To this node's own Raft server, which need not lead.
   *
   * @param timeout for a request with all its tries
   */
  public static RaftRequestSubmitter toOwnServer(
      PartitionGroup group, RaftServer server, Duration timeout, ScheduledExecutorService timer) {
    return new RaftRequestSubmitter(group, new LocalSubmitStrategy(server), timeout, timer);
  }

  /**
   * To the node that leads, whichever it is.
   *
   * @param timeout for a request with all its tries
   */
  public static RaftRequestSubmitter toLeader(
      PartitionGroup group,
      RaftRequestRouter routes,
      Duration timeout,
      ScheduledExecutorService timer) {
    return new RaftRequestSubmitter(group, new LeaderSubmitStrategy(group, routes), timeout, timer);
  }

  private RaftRequestSubmitter(
      PartitionGroup group, SubmitStrategy way, Duration timeout, ScheduledExecutorService timer) {
    this.group = group;
    this.way = way;
    this.timeout = timeout;
    this.timer = timer;
  }

  /** Puts an entry into the log; completes with what came of it when it is applied there. */
  public CompletionStage<ByteBuffer> write(byte[] entry) {
    return submit(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)), false)
        .thenApply(
            reply -> {
              answered.add(reply.getCallId());
              return reply.getMessage().getContent().asReadOnlyByteBuffer();
            });
  }

  /** Asks the state machine, which has by then applied all that was acknowledged before. */
  public CompletionStage<Message> ask(Message question) {
    return submit(question, true).thenApply(RaftClientReply::getMessage);
  }

  private CompletionStage<RaftClientReply> submit(Message message, boolean isRead) {
    RaftClientRequest.Builder request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setGroupId(group.id())
            .setCallId(lastCall.incrementAndGet())
            .setRepliedCallIds(isRead ? List.of() : takeAnswered())
            .setMessage(message)
            .setType(
                isRead
                    ? RaftClientRequest.readRequestType()
                    : RaftClientRequest.writeRequestType());
    RetryingRequest attempts =
        new RetryingRequest(request, isRead, System.nanoTime() + timeout.toNanos());
    attempts.next();
    return attempts
        .result
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle(this::answer);
  }

  private List<Long> takeAnswered() {
    List<Long> taken = new ArrayList<>();
    for (Long call = answered.poll(); call != null; call = answered.poll()) {
      taken.add(call);
    }
    return taken;
  }

  private RaftClientReply answer(RaftClientReply reply, Throwable failure) {
    if (failure instanceof TimeoutException) {
      throw unavailable("no answer within " + timeout.toSeconds() + " s");
    }
    if (failure instanceof Refusal refusal) {
      throw refusal;
    }
    if (failure != null) {
      throw unavailable(String.valueOf(failure.getMessage()));
    }
    RaftException refused = reply.getException();
    if (refused instanceof NotLeaderException) {
      throw unavailable("another node leads it");
    }
    if (refused instanceof StateMachineException && refused.getCause() != null) {
      throw unavailable(String.valueOf(refused.getCause().getMessage()));
    }
    if (refused != null) {
      throw unavailable(String.valueOf(refused.getMessage()));
    }
    return reply;
  }

  private Refusal unavailable(String because) {
    return new Refusal(Refusal.Code.UNAVAILABLE, group + " is not available: " + because);
  }

  /** One request and its tries, one at a time. */
  private final class RetryingRequest {
    private final RaftClientRequest.Builder request;
    private final boolean isRead;
    private final long deadline;
    private final CompletableFuture<RaftClientReply> result = new CompletableFuture<>();

    RetryingRequest(RaftClientRequest.Builder request, boolean isRead, long deadline) {
      this.request = request;
      this.isRead = isRead;
      this.deadline = deadline;
    }

    void next() {
      if (!result.isDone()) {
        var unused = way.attempt(request, isRead).thenAccept(this::judge);
      }
    }

    private void judge(Outcome outcome) {
      long pause = way.retryDelay(isRead).toNanos();
      if (!outcome.isWorthAnother() || deadline - System.nanoTime() <= pause) {
        var unused = outcome.reply().whenComplete(this::end);
        return;
      }
      try {
        var unused = timer.schedule(this::next, pause, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        result.completeExceptionally(unavailable("the node is stopping"));
      }
    }

    private void end(RaftClientReply reply, Throwable failure) {
      if (failure == null) {
        result.complete(reply);
      } else {
        result.completeExceptionally(failure);
      }
    }
  }
}
