package dev.staffetta.load;

import dev.staffetta.client.Pop3Client;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Several people at a time read all their mail by POP3 and delete it. Before each time they get new
 * mail, which is part of the duration and not of what is measured.
 */
record Pop3DownloadWorkload(int messages, int textBytes) implements Workload {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final int FILLING_CONNECTIONS = 8;

  @Override
  public Done run(ComparedServer server, Duration duration) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(BenchmarkAccounts.COLLECTORS.size());
    try {
      long began = System.nanoTime();
      Done all = new Done(0, 0, 0);
      do {
        for (String account : BenchmarkAccounts.COLLECTORS) {
          ImapLoad.fill(
              server.target(),
              account,
              messages,
              FILLING_CONNECTIONS,
              number -> TypicalMailGenerator.numbered(number, textBytes));
        }
        all = all.and(collect(server, threads));
      } while (System.nanoTime() - began < duration.toNanos());
      return all;
    } finally {
      threads.shutdownNow();
    }
  }

  private Done collect(ComparedServer server, ExecutorService threads) throws Exception {
    long cpuBefore = server.cpuMillis();
    long began = System.nanoTime();
    List<Future<Integer>> running = new ArrayList<>();
    for (String account : BenchmarkAccounts.COLLECTORS) {
      running.add(threads.submit(() -> collect(server, account)));
    }
    int count = 0;
    for (Future<Integer> one : running) {
      count += one.get();
    }
    if (count != messages * BenchmarkAccounts.COLLECTORS.size()) {
      throw new IOException(server.name() + " had only " + count + " messages to read");
    }
    return new Done(count, System.nanoTime() - began, server.cpuMillis() - cpuBefore);
  }

  private static int collect(ComparedServer server, String account) throws IOException {
    TargetServer target = server.target();
    try (Pop3Client pop3 = new Pop3Client(server.pop3Port(), REPLY_TIMEOUT)) {
      pop3.login(target.login(account), target.password());
      int count = pop3.uidl().size();
      for (int number = 1; number <= count; number++) {
        pop3.retr(number);
        pop3.ok("DELE " + number);
      }
      pop3.ok("QUIT");
      return count;
    }
  }
}
