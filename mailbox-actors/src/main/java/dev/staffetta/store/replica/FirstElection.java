package dev.staffetta.store.replica;

import dev.staffetta.store.link.LinkRaftServerRpc;
import dev.staffetta.store.snapshot.BlockingRaftClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the leader of a partition that has split stand for election in the new one, as soon as a
 * quorum has opened it. Its writes would otherwise wait for an election timeout, which still
 * applies if this fails.
 */
final class FirstElection {
  private static final Logger log = LoggerFactory.getLogger(FirstElection.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration GIVE_UP_AFTER = Duration.ofSeconds(2);

  private final RaftServer server;
  private final BlockingRaftClient clients;
  private final Executor later;

  /**
   * Of one server.
   *
   * @param blocking where other nodes are asked
   */
  FirstElection(RaftServer server, BlockingRaftClient clients, Executor blocking) {
    this.server = server;
    this.clients = clients;
    this.later =
        CompletableFuture.delayedExecutor(
            POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, blocking);
  }

  /** Begins for a replica that was just opened with everything up to an entry. Does not block. */
  void begin(Partition child, TermIndex last) {
    List<RaftPeer> peers = child.peers();
    AtomicInteger missing = new AtomicInteger(peers.size() / 2 + 1);
    long deadline = System.nanoTime() + GIVE_UP_AFTER.toNanos();
    for (RaftPeer peer : peers) {
      whenOpen(
          child,
          peer,
          deadline,
          () -> {
            // A lone replica may have elected itself by now.
            if (missing.decrementAndGet() == 0
                && PartitionInspector.status(child).term() == last.getTerm()) {
              stand(child, last);
            }
          });
    }
  }

  private void whenOpen(Partition child, RaftPeer peer, long deadline, Runnable then) {
    later.execute(
        () -> {
          if (peer.getId().equals(server.getId()) || isOpen(child, peer)) {
            then.run();
          } else if (System.nanoTime() - deadline < 0) {
            whenOpen(child, peer, deadline, then);
          }
        });
  }

  private boolean isOpen(Partition child, RaftPeer peer) {
    try {
      return clients.info(child.id(), peer).getRoleInfoProto().hasFollowerInfo();
    } catch (IOException | RuntimeException e) {
      log.debug("{} is not open on {} yet", child, peer, e);
      return false;
    }
  }

  private void stand(Partition child, TermIndex last) {
    try {
      LinkRaftServerRpc.standForElection(server, child.id(), last);
    } catch (IOException | RuntimeException e) {
      log.debug("{} cannot start its first election early", child, e);
    }
  }
}
