package dev.staffetta.setup;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.smtp.sink.SinkCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A node that lets machines join, and nothing else. What it answers may get lost. */
public final class InvitingNode implements AutoCloseable {
  /** What becomes of a question. */
  public enum Way {
    ANSWERED,
    /** It never comes. */
    LOST,
    /** The node fails over it. */
    FAILS,
    /** It is carried out, and the connection breaks. */
    ANSWER_LOST,
    /** It is carried out, and something on the way says that it was not. */
    ANSWER_REPLACED
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<String> names = new ConcurrentSkipListSet<>(Set.of("node1"));
  private final HttpsServer server;
  private final InvitationService newNodes;

  /** Set by the test, before it asks. */
  private volatile Way way = Way.ANSWERED;

  /**
   * @param data directory of its data
   */
  public InvitingNode(Path data) throws Exception {
    for (String file : List.of("cluster-key", "admin-token", "metrics-token")) {
      Files.writeString(data.resolve(file), "its " + file);
    }
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(SinkCertificate.of("localhost").context()));
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
    // Whoever joins tries whether it reaches the port that nodes have for each other, too.
    String text =
        """
        staffetta {
          node { name = node1, data-directory = "%s" }
          cluster { shared-key = true, seed-nodes = ["127.0.0.1:%2$d"], actors { host = "127.0.0.1", port = %2$d } }
          store.raft { host = "127.0.0.1", port = 10072 }
          listeners.web.port = %2$d
          domains.client-host = "mail.example.com"
        }
        """
            .formatted(data, server.getAddress().getPort());
    newNodes =
        new InvitationService(
            SettingsLoader.parse(text), "node1.example.com", new NamesInMemory(), threads);
  }

  private final class NamesInMemory implements ReservedNodeNames {
    @Override
    public CompletionStage<Collection<String>> all() {
      return CompletableFuture.completedStage(names);
    }

    @Override
    public CompletionStage<Boolean> add(String node) {
      return CompletableFuture.completedStage(names.add(node));
    }
  }

  /** What a machine joins by. */
  public String invite() {
    return newNodes.invite(Optional.empty()).toCompletableFuture().join().invitation();
  }

  /** Of all nodes that there are, or that are to join. */
  public Set<String> names() {
    return Set.copyOf(names);
  }

  /** What becomes of questions from now on. */
  public void answer(Way next) {
    way = next;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Way now = way;
      byte[] letter = exchange.getRequestBody().readAllBytes();
      if (now == Way.LOST) {
        return;
      }
      if (now == Way.FAILS) {
        exchange.sendResponseHeaders(503, -1);
        return;
      }
      String id = exchange.getRequestURI().getPath().substring(InvitationClient.PATH.length());
      Optional<byte[]> answer = newNodes.redeem(id, letter).toCompletableFuture().join();
      if (now == Way.ANSWER_REPLACED) {
        exchange.sendResponseHeaders(502, -1);
      } else if (now == Way.ANSWERED && answer.isEmpty()) {
        exchange.sendResponseHeaders(404, -1);
      } else if (now == Way.ANSWERED) {
        exchange.sendResponseHeaders(200, answer.get().length);
        exchange.getResponseBody().write(answer.get());
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
