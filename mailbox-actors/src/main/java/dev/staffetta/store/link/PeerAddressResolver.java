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

  /** Who connects for the first time waits for so long; the search goes on for the next attempt. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Much less than an election takes: whoever was reached before is sought where it was. */
  private static final Duration TIMEOUT_WITH_FALLBACK = Duration.ofMillis(200);

  private final Resolver resolver;
  private final Map<String, CompletableFuture<InetAddress>> searches = new ConcurrentHashMap<>();
  private final Map<String, InetAddress> reached = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("store-link-names", true));

  PeerAddressResolver(Resolver resolver) {
    this.resolver = resolver;
  }

  /** Notes that a host was reached there. */
  void markReachable(String host, InetAddress address) {
    reached.put(host, address);
  }

  /** The address of a host: the last that worked, where nothing newer is heard in time. */
  CompletableFuture<InetAddress> find(String host) {
    CompletableFuture<InetAddress> found = search(host).copy();
    return Optional.ofNullable(reached.get(host))
        .map(
            last ->
                found
                    .completeOnTimeout(
                        last, TIMEOUT_WITH_FALLBACK.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> last))
        .orElseGet(() -> found.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  private CompletableFuture<InetAddress> search(String host) {
    CompletableFuture<InetAddress> begun = new CompletableFuture<>();
    CompletableFuture<InetAddress> running = searches.putIfAbsent(host, begun);
    if (running != null) {
      return running;
    }
    try {
      threads.execute(() -> search(host, begun));
    } catch (RejectedExecutionException e) {
      searches.remove(host);
      begun.completeExceptionally(new IOException("the node is stopping", e));
    }
    return begun;
  }

  private void search(String host, CompletableFuture<InetAddress> begun) {
    try {
      InetAddress address = resolver.find(host);
      searches.remove(host);
      begun.complete(address);
    } catch (IOException | RuntimeException e) {
      searches.remove(host);
      begun.completeExceptionally(e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
