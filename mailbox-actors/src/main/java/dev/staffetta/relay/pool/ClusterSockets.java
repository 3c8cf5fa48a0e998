package dev.staffetta.relay.pool;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.InetAddresses;
import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.relay.route.OutboundAddressFilter;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.NodeCall;
import dev.staffetta.sharding.NodeService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Connects from any node's address: directly from this node's, otherwise through a {@link Tunnel}.
 * Thread-safe.
 */
public final class ClusterSockets implements SourceSockets {
  /** The lookup detects a hanging node long before a connect timeout would. */
  public static final NodeCall<TunnelCommand> CALL =
      new NodeCall<>("outbound-tunnels", TunnelCommand.class, NodeCall.Lookup.ALWAYS);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /** How long a node that did not respond is skipped, so that not every connection waits for it. */
  private static final Duration SUSPENSION = Duration.ofSeconds(5);

  private final ClusterMembership membership;
  private final String ownNode;
  private final LocalSockets local;
  private final TunnelServer server;
  private final NodeService<TunnelCommand> service;
  private final Cache<String, Boolean> suspendedNodes =
      CacheBuilder.newBuilder().expireAfterWrite(SUSPENSION).build();

  /** Also makes this node serve the tunnels of others. */
  public ClusterSockets(
      ActorSystem<?> system,
      String ownNode,
      OutboundAddressFilter filter,
      Duration connectTimeout) {
    this.membership = ClusterMembership.of(system);
    this.ownNode = ownNode;
    this.local = new LocalSockets(system, filter, connectTimeout);
    this.server = new TunnelServer(local);
    this.service = new NodeService<>(system, CALL);
    service.serve(command -> server.handle(command, membership.current()));
  }

  @Override
  public CompletionStage<Flow<ByteString, ByteString, NotUsed>> connect(
      SourceAddress source, InetSocketAddress remote, Runnable onNodeStopping) {
    if (source.node().equals(ownNode)) {
      return local.connect(source.address(), remote);
    }
    return this.<TunnelCommand.ConnectResult>ask(
            source.node(),
            local.maxConnectTime().plus(RESPONSE_TIMEOUT),
            replyTo ->
                new TunnelCommand.Connect(
                    source.ip(),
                    InetAddresses.toAddrString(remote.getAddress()),
                    remote.getPort(),
                    replyTo))
        .thenCompose(result -> attach(result, source.node(), onNodeStopping));
  }

  /** Why an address cannot be used from this node now; empty if it can. Never fails. */
  public CompletionStage<Optional<String>> findProblem(SourceAddress source) {
    if (source.node().equals(ownNode)) {
      return CompletableFuture.completedStage(local.findProblem(source.address()));
    }
    return this.<String>ask(
            source.node(),
            RESPONSE_TIMEOUT,
            replyTo -> new TunnelCommand.CheckSource(source.ip(), replyTo))
        .exceptionally(failure -> Stages.cause(failure).getMessage())
        .thenApply(problem -> Optional.of(problem).filter(text -> !text.isEmpty()));
  }

  /** Whether this node has the address, and can send the cluster's mail from it. */
  public boolean isUsableHere(SourceAddress source) {
    return source.node().equals(ownNode)
        && membership.isMember()
        && local.findProblem(source.address()).isEmpty();
  }

  /** Refuses new tunnels, and waits a few seconds at most for the other nodes to close theirs. */
  public CompletionStage<Void> drain() {
    return server.drain();
  }

  private CompletionStage<Flow<ByteString, ByteString, NotUsed>> attach(
      TunnelCommand.ConnectResult result, String node, Runnable onNodeStopping) {
    if (result instanceof TunnelCommand.SourceUnavailable failed) {
      return unavailable(failed.reason());
    }
    if (result instanceof TunnelCommand.RemoteUnreachable failed) {
      return CompletableFuture.failedStage(new IOException(failed.reason()));
    }
    return CompletableFuture.completedStage(
        Tunnel.attach(
            (TunnelCommand.Connected) result, node, onNodeStopping, membership.current()));
  }

  private <R> CompletionStage<R> ask(
      String node, Duration timeout, Function<ActorRef<EntityReply<R>>, TunnelCommand> request) {
    Optional<Member> owner = service.reachable(node);
    if (owner.isEmpty()) {
      return unavailable("node " + node + " is down");
    }
    String notResponding = "node " + node + " is not responding";
    if (suspendedNodes.asMap().containsKey(node)) {
      return unavailable(notResponding);
    }
    return service
        .ask(owner.get(), request, timeout)
        .thenApply(EntityReply::orElseThrow)
        .exceptionallyCompose(
            failure -> {
              suspendedNodes.put(node, true);
              return unavailable(notResponding);
            });
  }

  private static <T> CompletionStage<T> unavailable(String reason) {
    return CompletableFuture.failedStage(new SourceUnavailableException(reason));
  }
}
