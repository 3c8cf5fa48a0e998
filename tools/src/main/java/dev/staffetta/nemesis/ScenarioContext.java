package dev.staffetta.nemesis;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Multimaps;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.load.aged.CopyFiller;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.History;
import dev.staffetta.nemesis.history.HistoryChecker;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.FaultTimeline;
import dev.staffetta.nemesis.load.FinalReader;
import dev.staffetta.nemesis.load.HistoryRecorder;
import dev.staffetta.nemesis.load.MailboxTrimmer;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster, its accounts, and the recorded history of its clients. */
final class ScenarioContext implements AutoCloseable {
  /** Without further faults, a cluster must be healthy again within this time. */
  static final Duration HEALS_WITHIN = Duration.ofMinutes(4);

  /** For scenarios in which each node should lead several partitions. */
  static final String NINE_PARTITIONS = "staffetta.store.partitions = 9";

  private static final Duration SETTLES_WITHIN = Duration.ofMinutes(3);
  private static final String PASSWORD = "kept-through-all-faults";
  private static final int MAX_SHOWN = 6;

  private final ProcessCluster cluster;
  private final List<String> accounts;

  /** Read at the end of a round, but left alone by its ordinary clients. */
  private final List<String> reserved = new ArrayList<>();

  private final Consumer<String> out;
  private final HistoryRecorder recorder = new HistoryRecorder();
  private final FaultTimeline disturbances = new FaultTimeline();

  /** Chooses the accounts to create in a running cluster. */
  interface Accounts {
    List<String> in(ProcessCluster cluster) throws InterruptedException;

    static Accounts numbered(int count) {
      return cluster ->
          IntStream.rangeClosed(1, count).mapToObj(i -> "user" + i + "@example.com").toList();
    }

    static Accounts inEachPartition(int each) {
      return cluster ->
          AccountPartitioner.someInEach(cluster.members().size(), each).stream()
              .flatMap(List::stream)
              .toList();
    }
  }

  /** Starts the nodes and creates the accounts; cleans up on failure. */
  static ScenarioContext set(
      ProcessCluster cluster, int nodes, Accounts accounts, Consumer<String> out)
      throws IOException, InterruptedException {
    try {
      cluster.add(IntStream.rangeClosed(1, nodes).toArray());
      cluster.awaitReady(HEALS_WITHIN);
      return new ScenarioContext(cluster, accounts.in(cluster), out);
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Creates the accounts, with their folders. */
  private ScenarioContext(ProcessCluster cluster, List<String> accounts, Consumer<String> out)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.accounts = List.copyOf(accounts);
    this.out = out;
    List<String> unwell = cluster.awaitReady(HEALS_WITHIN);
    if (!unwell.isEmpty()) {
      throw new IOException(unwell + " not ready " + HEALS_WITHIN + " after the start");
    }
    administer("domain", "add", "example.com");
    create(accounts);
  }

  /** Creates an account for a client of its own, which must leave it usable at its address. */
  void reserve(String account) throws IOException, InterruptedException {
    create(List.of(account));
    reserved.add(account);
  }

  /** Reserves those of the accounts that are not reserved yet. */
  void reserve(List<String> some) throws IOException, InterruptedException {
    List<String> missing = some.stream().filter(account -> !reserved.contains(account)).toList();
    create(missing);
    reserved.addAll(missing);
  }

  private void create(List<String> addresses) throws IOException, InterruptedException {
    importAccounts(addresses);
    for (String account : addresses) {
      try (ImapClient imap =
          new ImapClient(cluster.process(1).ports().imap(), RoundContext.REPLY_DEADLINE)) {
        imap.login(account, PASSWORD);
        for (String folder : RoundContext.FOLDERS.subList(1, RoundContext.FOLDERS.size())) {
          // Some of the folders exist by default.
          imap.command("CREATE " + folder);
        }
      }
    }
  }

  /** After a failure the whole import is repeated, which completes half-created accounts. */
  void importAccounts(List<String> addresses) throws IOException, InterruptedException {
    if (!addresses.isEmpty()) {
      Path file = cluster.directory().resolve("accounts.csv");
      Files.write(file, addresses.stream().map(account -> account + "," + PASSWORD).toList());
      administer("account", "import", file.toString());
    }
  }

  /** Creates accounts with old mail, which the history does not cover. The two lists correspond. */
  void importAgedAccounts(List<String> addresses, List<AgedAccount> mail)
      throws IOException, InterruptedException {
    importAccounts(addresses);
    // A COPY that fails while leaders are being balanced cannot be repeated safely.
    new ClusterAdmin(cluster)
        .await(
            1,
            "it is healthy",
            HEALS_WITHIN,
            status -> ClusterAdmin.isSettled(status, cluster.numbers().size()));
    Stopwatch filling = Stopwatch.createStarted();
    CopyFiller.fill(cluster.process(1).ports().imap(), addresses, PASSWORD, mail);
    out.accept(
        "%d aged accounts got %d messages in %s"
            .formatted(mail.size(), mail.stream().mapToLong(AgedAccount::size).sum(), filling));
  }

  /** Runs an admin command on node 1, and retries it while leaders are being balanced. */
  void administer(String... arguments) throws IOException, InterruptedException {
    cluster.administer(HEALS_WITHIN, out, "", arguments);
  }

  ProcessCluster cluster() {
    return cluster;
  }

  List<String> accounts() {
    return accounts;
  }

  HistoryRecorder recorder() {
    return recorder;
  }

  FaultTimeline disturbances() {
    return disturbances;
  }

  /** Creates the context for one group of clients. */
  RoundContext scene() {
    return new RoundContext(
        accounts, PASSWORD, recorder, disturbances, new CountDownLatch(1), new CountDownLatch(1));
  }

  /** Expunges all but a few messages of each folder. */
  void trimMailboxes(long seed) throws InterruptedException {
    new MailboxTrimmer(scene().withAccounts(allAccounts()), cluster.addresses().get(0), seed)
        .trim(HEALS_WITHIN);
  }

  private List<String> allAccounts() {
    return Stream.concat(accounts.stream(), reserved.stream()).toList();
  }

  /**
   * Reads all mail from every node and checks the history, allowing time for interrupted operations
   * such as moves to complete.
   */
  List<Violation> settle() throws InterruptedException {
    return settle(allAccounts());
  }

  /** Lets the cluster settle, and checks the accounts that have changed since the last check. */
  List<Violation> settle(List<String> changed) throws InterruptedException {
    long deadline = System.nanoTime() + SETTLES_WITHIN.toNanos();
    FinalReader reader = new FinalReader(scene().withAccounts(changed), cluster.addresses());
    reader.read(HEALS_WITHIN, true);
    List<Violation> violations = HistoryChecker.check(recorder.history());
    while (!violations.isEmpty()
        && violations.stream().allMatch(Violation::maySettle)
        && System.nanoTime() < deadline) {
      Thread.sleep(2_000);
      reader.read(HEALS_WITHIN, false);
      violations = HistoryChecker.check(recorder.history());
    }
    return violations;
  }

  /** What the history shows without final reads, for a cluster that does not become healthy. */
  List<Violation> checkSoFar() {
    return HistoryChecker.check(recorder.history()).stream().filter(v -> !v.maySettle()).toList();
  }

  /**
   * Prints the first violations of each guarantee, and writes all of them with the whole history
   * into a file beside the logs.
   */
  void report(List<Violation> violations) {
    for (List<Violation> alike :
        Multimaps.asMap(Multimaps.index(violations, Violation::promise)).values()) {
      alike.stream().limit(MAX_SHOWN).forEach(v -> out.accept("  " + v));
      if (alike.size() > MAX_SHOWN) {
        out.accept("  and " + (alike.size() - MAX_SHOWN) + " more");
      }
    }
    History history = recorder.history();
    String text =
        Stream.of(violations, history.isolations(), history.operations(), history.reads())
            .flatMap(List::stream)
            .map(Object::toString)
            .collect(Collectors.joining("\n"));
    try {
      Path file = cluster.directory().resolve("history.txt");
      Files.writeString(file, text);
      out.accept("  the whole history is in " + file + ", the nodes' logs beside it");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    cluster.close();
  }
}
