package dev.staffetta.store.snapshot;

import dev.staffetta.store.snapshot.ReplicaPeers.Vote;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Asks all other replicas for their vote on one batch in parallel, so that a hung one delays no
 * other answer. Used by one thread.
 */
public final class VotePoll {
  private final Supplier<List<RaftPeer>> peers;
  private final Function<RaftPeer, CompletableFuture<Vote>> ask;
  private final Map<RaftPeer, CompletableFuture<Vote>> queries = new HashMap<>();
  private final Map<RaftPeer, Vote> answers = new HashMap<>();

  /**
   * @param ask must neither block nor fail
   */
  public VotePoll(Supplier<List<RaftPeer>> peers, Function<RaftPeer, CompletableFuture<Vote>> ask) {
    this.peers = peers;
    this.ask = ask;
  }

  /**
   * Returns each replica's latest answer, and asks the undecided ones again. One that has yet to
   * answer is {@link Vote#BEHIND}. Does not block.
   */
  public List<Vote> latest() {
    return peers.get().stream().map(this::latest).toList();
  }

  private Vote latest(RaftPeer peer) {
    CompletableFuture<Vote> query = queries.computeIfAbsent(peer, ask);
    if (query.isDone()) {
      Vote vote = query.join();
      answers.put(peer, vote);
      if (vote == Vote.BEHIND || vote == Vote.NO_ANSWER) {
        queries.put(peer, ask.apply(peer));
      }
    }
    return answers.getOrDefault(peer, Vote.BEHIND);
  }
}
