package dev.staffetta.store.replica;

import dev.staffetta.store.link.LinkRaftServerRpc;
import dev.staffetta.store.snapshot.BlockingRaftClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the leader of a partition that has split stand for election in the new partition, as soon
 * as a quorum has opened it. Its writes would otherwise wait for an election timeout, which still
 * applies if this fails.
 */
final class FirstElection {
  private static final Logger log = LoggerFactory.getLogger(FirstElection.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RaftServer server;
  private final BlockingRaftClient raftClient;
  private final Executor executor;
  private final Executor pollExecutor;

  /**
   * Creates the helper for one Raft server.
   *
   * @param blockingExecutor starts the election
   */
  FirstElection(RaftServer server, BlockingRaftClient raftClient, Executor blockingExecutor) {
    this.server = server;
    this.raftClient = raftClient;
    this.executor = blockingExecutor;
    this.pollExecutor =
        CompletableFuture.delayedExecutor(
            POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, blockingExecutor);
  }

  /**
   * Starts polling the peers of a replica that was just opened with everything up to {@code last}.
   * Does not block.
   */
  void begin(Partition child, TermIndex last) {
    List<RaftPeer> peers = child.peers();
    AtomicInteger missing = new AtomicInteger(peers.size() / 2 + 1);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (RaftPeer peer : peers) {
      whenOpen(
          child,
          peer,
          deadline,
          () -> {
            // A lone replica may have elected itself by now.
            if (missing.decrementAndGet() == 0
                && PartitionInspector.status(child).term() == last.getTerm()) {
              standForElection(child, last);
            }
          });
    }
  }

  /** No thread waits for the peer, which may hang. */
  private void whenOpen(Partition child, RaftPeer peer, long deadline, Runnable action) {
    CompletionStage<Boolean> answer =
        peer.getId().equals(server.getId())
            ? CompletableFuture.completedStage(true)
            : raftClient.isFollower(child.id(), peer);
    var unused =
        answer.thenAccept(
            isOpen -> {
              if (isOpen) {
                executor.execute(action);
              } else if (System.nanoTime() - deadline < 0) {
                pollExecutor.execute(() -> whenOpen(child, peer, deadline, action));
              }
            });
  }

  private void standForElection(Partition child, TermIndex last) {
    try {
      LinkRaftServerRpc.standForElection(server, child.id(), last);
    } catch (IOException | RuntimeException e) {
      log.debug("{} cannot start its first election early", child, e);
    }
  }
}
