package dev.staffetta.nemesis;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads from a leader that has been replaced and does not know it yet. Its store is cut off, the
 * other nodes elect a leader and create a folder, and the old leader is at once asked to list the
 * folders. It may fail to answer, but must not omit the new one.
 */
final class StaleReaderScenario implements Scenario {
  /**
   * Followers elect a leader after one to two election timeouts, and the old one steps down after
   * two or more. A long timeout leaves seconds in which both lead.
   */
  private static final List<String> SETTINGS =
      List.of("staffetta.store.partitions = 1", "staffetta.store.raft.election-timeout = 10s");

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int POLL_MILLIS = 50;

  private final ScenarioContext context;
  private final int rounds;
  private final Consumer<String> out;
  private final List<Violation> violations = new ArrayList<>();

  /** Whether a node was read while it still claimed a leadership that it had lost. */
  private boolean hasReadStaleLeader;

  /**
   * Starts a cluster of three nodes with one account.
   *
   * @param javaOptions extra JVM options for each node
   */
  StaleReaderScenario(Path directory, int rounds, String javaOptions, Consumer<String> out)
      throws IOException, InterruptedException {
    this.rounds = rounds;
    this.out = out;
    ProcessCluster cluster =
        new ProcessCluster(
            directory, ProcessCluster.JAVA_OPTIONS + " " + javaOptions, false, SETTINGS);
    this.context = ScenarioContext.set(cluster, 3, Accounts.numbered(1), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    for (int round = 1; round <= rounds && violations.isEmpty(); round++) {
      play(round);
      cluster().healLinks(true);
      cluster()
          .awaitReady(ScenarioContext.HEALS_WITHIN)
          .forEach(node -> report("recovery", node + " is not ready after the links have healed"));
    }
    if (!hasReadStaleLeader) {
      report("the scenario", "each leader stepped down before it was read; run more --rounds");
    }
    return violations;
  }

  private void play(int round) throws IOException, InterruptedException {
    int stale = awaitLeaderAmong(cluster().numbers());
    List<Integer> others = cluster().numbers().stream().filter(node -> node != stale).toList();
    String folder = "round" + round;
    try (ImapClient reader = logIn(stale);
        ImapClient first = logIn(others.get(0));
        ImapClient second = logIn(others.get(1))) {
      // A cold JVM would spend the time in which both lead on loading classes.
      first.ok("CREATE " + folder + "-first");
      second.ok("CREATE " + folder + "-second");
      others.forEach(other -> cluster().cutStores(stale, other));
      int successor = awaitLeaderAmong(others);
      (successor == others.get(0) ? first : second).ok("CREATE " + folder);
      CompletableFuture<Boolean> claim = claimsLeadership(stale);
      Optional<Boolean> isListed = isListed(reader, folder);
      boolean claimsLeadership = claim.join();
      hasReadStaleLeader |= claimsLeadership;
      out.accept(
          "round %d: node%d created a folder; node%d %s, and %s"
              .formatted(
                  round,
                  successor,
                  stale,
                  claimsLeadership ? "still claimed leadership" : "had stepped down",
                  isListed.map(is -> is ? "listed it" : "OMITTED it").orElse("gave no list")));
      if (isListed.equals(Optional.of(false))) {
        report("reads are current", "node" + stale + " omits the acknowledged folder " + folder);
      }
    }
  }

  private int awaitLeaderAmong(Iterable<Integer> nodes) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      for (int node : nodes) {
        if (claimsLeadership(node).join()) {
          return node;
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new IOException("none of the nodes " + nodes + " leads after " + TIMEOUT);
  }

  private CompletableFuture<Boolean> claimsLeadership(int node) throws IOException {
    return cluster()
        .ledInItsOwnView(node)
        .handle((led, failure) -> failure == null && !led.isEmpty());
  }

  private ImapClient logIn(int node) throws IOException {
    ImapClient imap = new ImapClient(cluster().process(node).ports().imap(), TIMEOUT);
    imap.login(context.accounts().get(0), context.scene().password());
    return imap;
  }

  /** Empty if the node refuses, or closes the connection. */
  private static Optional<Boolean> isListed(ImapClient imap, String folder) {
    try {
      return Optional.of(!imap.ok("LIST \"\" " + folder).untagged().isEmpty());
    } catch (IOException noList) {
      return Optional.empty();
    }
  }

  private void report(String promise, String what) {
    violations.add(new Violation(promise, what, List.of()));
  }

  @Override
  public void report(List<Violation> found) {
    context.report(found);
  }

  @Override
  public ProcessCluster cluster() {
    return context.cluster();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    context.close();
  }
}
