package dev.staffetta.load.provider;

import dev.staffetta.load.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts each request when it is due, however many earlier ones are unanswered. */
final class OpenLoop {
  /** Further requests wait for a connection, which counts in their latency. */
  private static final int MAX_CONNECTIONS = 96;

  /** A request that has waited this long fails unsent, so that an overloaded step ends. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  interface Client {
    void send(Request request) throws IOException;
  }

  /** A finished request, with its latency from the time at which it was due. */
  record Outcome(Request request, long latencyNanos, Optional<String> error) {}

  private OpenLoop() {}

  static List<Outcome> run(List<Request> schedule, Client client)
      throws InterruptedException, ExecutionException {
    AtomicInteger next = new AtomicInteger();
    // Leave time for the threads to start.
    long start = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
    List<List<Outcome>> byConnection =
        Parallel.run(
            MAX_CONNECTIONS,
            connection -> {
              List<Outcome> outcomes = new ArrayList<>();
              for (int i = next.getAndIncrement();
                  i < schedule.size();
                  i = next.getAndIncrement()) {
                Request request = schedule.get(i);
                long due = start + request.dueNanos();
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
                Optional<String> error = attempt(client, request, due);
                outcomes.add(new Outcome(request, System.nanoTime() - due, error));
              }
              return outcomes;
            });
    return byConnection.stream().flatMap(List::stream).toList();
  }

  private static Optional<String> attempt(Client client, Request request, long due) {
    if (System.nanoTime() - due > MAX_WAIT.toNanos()) {
      return Optional.of("not sent: " + MAX_CONNECTIONS + " requests were unanswered");
    }
    try {
      client.send(request);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(request.kind() + ": " + e);
    }
  }
}
