package dev.staffetta.store.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Resolves host names with the system resolver. That blocks, for seconds if a name server is
 * unresponsive, so lookups run on their own threads, at most one per name.
 */
final class PeerAddressResolver implements AutoCloseable {
  /** The system's resolver. */
  interface Resolver {
    /** Returns at least one address; connections use the first. */
    InetAddress[] findAll(String host) throws IOException;
  }

  /**
   * The lookup timeout for a host that was never reached; the lookup continues for the next
   * attempt.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * The lookup timeout for a host that was reached before, after which its last address is used.
   * Much shorter than an election.
   */
  private static final Duration TIMEOUT_WITH_FALLBACK = Duration.ofMillis(200);

  private final Resolver resolver;
  private final Map<String, CompletableFuture<List<InetAddress>>> runningLookups =
      new ConcurrentHashMap<>();
  private final Map<String, InetAddress> lastWorkingAddresses = new ConcurrentHashMap<>();
  private final ExecutorService lookupExecutor =
      Executors.newCachedThreadPool(new DefaultThreadFactory("store-link-names", true));

  PeerAddressResolver(Resolver resolver) {
    this.resolver = resolver;
  }

  /** Records the address at which a host was reached. */
  void markReachable(String host, InetAddress address) {
    lastWorkingAddresses.put(host, address);
  }

  /** Resolves a host, and falls back to its last working address if the lookup fails or is slow. */
  CompletableFuture<InetAddress> find(String host) {
    CompletableFuture<InetAddress> found = lookUp(host).thenApply(all -> all.get(0));
    return Optional.ofNullable(lastWorkingAddresses.get(host))
        .map(
            last ->
                found
                    .completeOnTimeout(
                        last, TIMEOUT_WITH_FALLBACK.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> last))
        .orElseGet(() -> found.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  /**
   * Finds the new address of a host whose name no longer has the connected one. Empty unless the
   * new address accepts connections, which does not show which node is there.
   */
  CompletableFuture<Optional<InetAddress>> findMove(String host, InetSocketAddress connected) {
    return lookUp(host)
        .thenApplyAsync(
            all ->
                all.contains(connected.getAddress())
                    ? Optional.<InetAddress>empty()
                    : Optional.of(all.get(0)).filter(to -> isListening(to, connected.getPort())),
            lookupExecutor)
        .exceptionally(failure -> Optional.empty());
  }

  private static boolean isListening(InetAddress address, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), (int) TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private CompletableFuture<List<InetAddress>> lookUp(String host) {
    CompletableFuture<List<InetAddress>> lookup = new CompletableFuture<>();
    CompletableFuture<List<InetAddress>> running = runningLookups.putIfAbsent(host, lookup);
    if (running != null) {
      return running;
    }
    try {
      lookupExecutor.execute(() -> lookUp(host, lookup));
    } catch (RejectedExecutionException e) {
      runningLookups.remove(host);
      lookup.completeExceptionally(new IOException("the node is stopping", e));
    }
    return lookup;
  }

  private void lookUp(String host, CompletableFuture<List<InetAddress>> lookup) {
    try {
      List<InetAddress> addresses = List.of(resolver.findAll(host));
      runningLookups.remove(host);
      lookup.complete(addresses);
    } catch (IOException | RuntimeException e) {
      runningLookups.remove(host);
      lookup.completeExceptionally(e);
    }
  }

  @Override
  public void close() {
    lookupExecutor.shutdownNow();
  }
}
