package dev.staffetta.store.link;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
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
    InetAddress find(String host) throws IOException;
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
  private final Map<String, CompletableFuture<InetAddress>> runningLookups =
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
    CompletableFuture<InetAddress> found = lookUp(host).copy();
    return Optional.ofNullable(lastWorkingAddresses.get(host))
        .map(
            last ->
                found
                    .completeOnTimeout(
                        last, TIMEOUT_WITH_FALLBACK.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> last))
        .orElseGet(() -> found.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  private CompletableFuture<InetAddress> lookUp(String host) {
    CompletableFuture<InetAddress> lookup = new CompletableFuture<>();
    CompletableFuture<InetAddress> running = runningLookups.putIfAbsent(host, lookup);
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

  private void lookUp(String host, CompletableFuture<InetAddress> lookup) {
    try {
      InetAddress address = resolver.find(host);
      runningLookups.remove(host);
      lookup.complete(address);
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
