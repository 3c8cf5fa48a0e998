package dev.staffetta.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kill -9 under load: acknowledged messages exist exactly once, others may exist. Configure with
 * {@code -Dstaffetta.kill.rounds=20} and {@code -Dstaffetta.kill.seed=…}.
 */
@Tag("release")
class KillIT {
  private static final String ACCOUNT = "alice@example.com";
  private static final List<String> FOLDERS = List.of("INBOX", "Work", TrackedMessage.ARCHIVE);
  private static final Duration SETTLED = Duration.ofMinutes(1);

  /** Fixed, so that every build uses the same kill times. */
  private static final long SEED = 33_574_831_011_959L;

  @TempDir Path directory;

  @Test
  void acknowledgedMailSurvivesEveryKill() throws Exception {
    int rounds = Integer.getInteger("staffetta.kill.rounds", 3);
    long seed = Long.getLong("staffetta.kill.seed", SEED);
    System.out.println("KillIT: " + rounds + " rounds, seed " + seed);
    Random random = new Random(seed);
    ConcurrentLinkedQueue<TrackedMessage> messages = new ConcurrentLinkedQueue<>();
    DurabilityChecker checker = new DurabilityChecker();
    try (ServerProcess server = new ServerProcess(directory, "-Xmx512m")) {
      server.start();
      String password = "kept-through-kill-9";
      server.administer("", "domain", "add", "example.com");
      server.administer(password + "\n", "account", "add", ACCOUNT, "--password-stdin");
      try (ImapClient imap = new ImapClient(server.ports().imap(), Duration.ofSeconds(30))) {
        imap.login(ACCOUNT, password);
        imap.ok("CREATE Work");
      }
      for (int round = 1; round <= rounds; round++) {
        int placed = loadUntilKilled(server, password, random, messages);
        server.start();
        verify(server, password, messages, checker, round, seed);
        System.out.println(
            "KillIT: round " + round + ": " + placed + " letters placed, all promises hold");
        assertThat(placed).as("letters placed in round %d", round).isPositive();
      }
    }
  }

  private static int loadUntilKilled(
      ServerProcess server,
      String password,
      Random random,
      ConcurrentLinkedQueue<TrackedMessage> messages)
      throws Exception {
    AtomicBoolean goOn = new AtomicBoolean(true);
    int clients = 6;
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      List<Future<Integer>> running = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        running.add(
            threads.submit(
                new LoadClient(
                    server.ports(),
                    ACCOUNT,
                    password,
                    i % 3 == 2 ? "Work" : "INBOX",
                    new Random(random.nextLong()),
                    messages,
                    goOn::get)));
      }
      int before = messages.size();
      int enough = 20 + random.nextInt(400);
      Awaitility.await("the load to run, seed and round are printed above")
          .atMost(Duration.ofMinutes(5))
          .pollInterval(Duration.ofMillis(2))
          .until(() -> messages.size() - before >= enough);
      server.kill();
      goOn.set(false);
      int placed = 0;
      for (Future<Integer> client : running) {
        placed += client.get(60, TimeUnit.SECONDS);
      }
      return placed;
    } finally {
      threads.shutdownNow();
    }
  }

  private static void verify(
      ServerProcess server,
      String password,
      ConcurrentLinkedQueue<TrackedMessage> messages,
      DurabilityChecker checker,
      int round,
      long seed) {
    Map<String, DurabilityChecker.FolderState> folders = new HashMap<>();
    // An interrupted move may complete only after the node accepts connections.
    Awaitility.await("promises after round " + round + ", seed " + seed)
        .atMost(SETTLED)
        .untilAsserted(
            () -> {
              try (ImapClient imap =
                  new ImapClient(server.ports().imap(), Duration.ofSeconds(30))) {
                imap.login(ACCOUNT, password);
                for (String folder : FOLDERS) {
                  folders.put(folder, FolderReader.read(imap, folder));
                }
              }
              assertThat(checker.violations(messages, folders)).isEmpty();
            });
    checker.remember(folders);
  }
}
