package dev.staffetta.nemesis;

import com.google.common.collect.Lists;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.Parallel;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.HistoryChecker;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Kills a node on which many clients have an aged INBOX selected. They then log in on the other
 * nodes at once, and none may be refused.
 */
final class ReconnectScenario implements Scenario {
  private static final int VICTIM = 3;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int RETRY_MILLIS = 1_000;

  /** Filled mailboxes write their snapshots as they passivate, and only then resemble old ones. */
  private static final String SHORT_IDLE_TIMEOUT = "staffetta.mailboxes.idle-timeout = 2s";

  private static final Duration UNTIL_PASSIVATED = Duration.ofSeconds(4);

  private final Plan plan;
  private final ScenarioContext context;
  private final List<String> accounts;
  private final Consumer<String> out;
  private final Queue<ImapClient> sessions = new ConcurrentLinkedQueue<>();
  private final AtomicInteger refused = new AtomicInteger();

  /** The sessions are spread over the accounts. */
  record Plan(List<AgedAccount> accounts, int sessions, Argon2Cost hashCost) {}

  /**
   * @param program the checkout whose build is tested
   */
  ReconnectScenario(Path program, Path directory, Plan plan, Consumer<String> out)
      throws IOException, InterruptedException {
    this.plan = plan;
    this.out = out;
    this.accounts =
        IntStream.rangeClosed(1, plan.accounts().size())
            .mapToObj(i -> "idle" + i + "@example.com")
            .toList();
    ProcessCluster cluster =
        ProcessCluster.of(
            program,
            directory,
            Stream.concat(
                    ProcessCluster.DEFAULT_LOG_SIZES.stream(),
                    Stream.of(plan.hashCost().setting(), SHORT_IDLE_TIMEOUT))
                .toList());
    this.context = ScenarioContext.set(cluster, 3, Accounts.numbered(1), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    context.importAgedAccounts(
        accounts, Lists.transform(plan.accounts(), AgedAccount::withoutFolders));
    Thread.sleep(UNTIL_PASSIVATED.toMillis());
    logInAll(4, List.of(VICTIM));
    refused.set(0);

    cluster.process(VICTIM).kill();
    long killed = System.nanoTime();
    logInAll(plan.sessions(), List.of(1, 2));
    out.accept(
        String.format(
            Locale.ROOT,
            "%d sessions are back %.1f s after the kill; %d logins were refused",
            plan.sessions(),
            (System.nanoTime() - killed) / 1e9,
            refused.get()));
    if (refused.get() > 0) {
      context
          .recorder()
          .complain("the clients", "node1 and node2", refused + " logins were refused");
    }
    return HistoryChecker.check(context.recorder().history());
  }

  private void logInAll(int concurrency, List<Integer> nodes)
      throws IOException, InterruptedException {
    Parallel.forEach(
        plan.sessions(),
        concurrency,
        i ->
            logIn(
                context.cluster().process(nodes.get(i % nodes.size())).ports().imap(),
                i % accounts.size()));
  }

  /** Tries again after a refusal, as mail clients do. */
  private void logIn(int port, int account) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      ImapClient imap = new ImapClient(port, RoundContext.REPLY_DEADLINE);
      try {
        imap.login(accounts.get(account), context.scene().password());
        String exists = "* " + plan.accounts().get(account).inboxSize() + " EXISTS";
        if (imap.count("SELECT INBOX", exists) == 0) {
          context
              .recorder()
              .complain(accounts.get(account), "port " + port, "SELECT lacks " + exists);
        }
        sessions.add(imap);
        return;
      } catch (IOException refusal) {
        imap.close();
        refused.incrementAndGet();
        if (System.nanoTime() > deadline) {
          throw refusal;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  @Override
  public ProcessCluster cluster() {
    return context.cluster();
  }

  @Override
  public void report(List<Violation> violations) {
    context.report(violations);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    for (ImapClient session : sessions) {
      session.close();
    }
    context.close();
  }
}
