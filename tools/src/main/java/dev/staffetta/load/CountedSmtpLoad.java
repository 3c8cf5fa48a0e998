package dev.staffetta.load;

import dev.staffetta.client.SmtpClient;
import dev.staffetta.process.ServerProcessStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends one message to each of a list of recipients over 20 connections, and measures the server's
 * CPU time.
 */
record CountedSmtpLoad(TargetServer target, ServerProcessStats server) {
  static final String SENDER = "load@client.example.net";

  private static final int CONNECTIONS = 20;

  record Cost(long messages, long nanos, long cpuMillis) {
    static final Cost NONE = new Cost(0, 0, 0);

    Cost plus(Cost other) {
      return new Cost(messages + other.messages, nanos + other.nanos, cpuMillis + other.cpuMillis);
    }

    double cpuMillisEach() {
      return (double) cpuMillis / messages;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%.0f/s, %.2f ms of CPU each", messages * 1e9 / nanos, cpuMillisEach());
    }
  }

  /** Sends to each recipient, cycling through the messages. */
  Cost send(List<String> recipients, List<byte[]> messages) throws Exception {
    List<SmtpClient> clients = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        clients.add(new SmtpClient(target.smtp(i), Duration.ofMinutes(1)));
      }
      AtomicInteger next = new AtomicInteger();
      long start = System.nanoTime();
      long cpu = server.cpuMillis();
      List<Callable<Void>> senders =
          clients.stream()
              .<Callable<Void>>map(
                  client ->
                      () -> {
                        for (int n = next.getAndIncrement();
                            n < recipients.size();
                            n = next.getAndIncrement()) {
                          client.send(
                              SENDER,
                              List.of(recipients.get(n)),
                              messages.get(n % messages.size()));
                        }
                        return null;
                      })
              .toList();
      for (Future<Void> sender : threads.invokeAll(senders)) {
        sender.get();
      }
      return new Cost(recipients.size(), System.nanoTime() - start, server.cpuMillis() - cpu);
    } finally {
      threads.shutdownNow();
      for (SmtpClient client : clients) {
        client.close();
      }
    }
  }
}
