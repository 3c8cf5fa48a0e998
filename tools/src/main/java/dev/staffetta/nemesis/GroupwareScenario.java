package dev.staffetta.nemesis;

import static dev.staffetta.nemesis.ScenarioContext.HEALS_WITHIN;

import com.google.common.base.Throwables;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.FaultPlan;
import dev.staffetta.nemesis.fault.Nemesis;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.groupware.CardLoad;
import dev.staffetta.nemesis.groupware.DavNodes;
import dev.staffetta.nemesis.groupware.MeetingLoad;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.process.CliProcess;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Writes and syncs cards, schedules meetings and books a room during faults; then restores a
 * backup.
 */
final class GroupwareScenario implements Scenario {
  private static final List<FaultKind> FAULTS =
      List.of(FaultKind.KILL, FaultKind.KILL, FaultKind.CUT, FaultKind.RESTART, FaultKind.STOP);

  private final MeetingLoad meetings = new MeetingLoad();
  private final ProcessCluster cluster;
  private final ScenarioContext context;
  private final List<CardLoad> books;
  private final int rounds;
  private final Random random;
  private final Consumer<String> out;
  private final List<Violation> violations = new CopyOnWriteArrayList<>();

  GroupwareScenario(Path directory, int rounds, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.rounds = rounds;
    this.random = new Random(seed);
    this.out = out;
    this.cluster = ProcessCluster.of(ServerProcess.repository(), directory, meetings.settings());
    this.context =
        ScenarioContext.set(cluster, 3, ScenarioContext.Accounts.inEachPartition(1), out);
    this.books =
        context.accounts().stream()
            .map(account -> new CardLoad(account, random.nextLong()))
            .toList();
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    context.importAccounts(List.of(MeetingLoad.ROOM, MeetingLoad.COLLEAGUE));
    cluster.administer(HEALS_WITHIN, out, "", "account", "room", MeetingLoad.ROOM, "on");
    DavNodes nodes =
        clientsOf(cluster.directory(), cluster.numbers().stream().map(cluster::process).toList());
    injectFaults(nodes);
    for (CardLoad book : books) {
      verify(() -> book.check(nodes));
    }
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    List<String> problems = meetings.check(nodes);
    while (!problems.isEmpty() && System.nanoTime() - deadline < 0) {
      Thread.sleep(3_000);
      problems = meetings.check(nodes);
    }
    problems.forEach(this::violate);
    // A fault can interrupt each of the few transactions that are in progress, but no more.
    if (meetings.retransmissions() > rounds * books.size()) {
      violate("more invitations were repeated than the faults explain");
    }
    out.accept(
        "%d changes of cards, %d meetings, %d SMTP retransmissions"
            .formatted(
                books.stream().mapToInt(CardLoad::writes).sum(),
                meetings.meetings(),
                meetings.retransmissions()));
    if (violations.isEmpty()) {
      verify(() -> restore(nodes));
    }
    context.recorder().history().complaints().forEach(complaint -> violate(complaint.toString()));
    return violations;
  }

  private void injectFaults(DavNodes nodes) throws IOException, InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    List<Thread> clients = new ArrayList<>();
    for (CardLoad book : books) {
      clients.add(repeat(end, 60, () -> book.write(nodes)));
      clients.add(repeat(end, 400, () -> book.sync(nodes)));
    }
    for (String account : context.accounts()) {
      clients.add(repeat(end, 800, () -> meetings.invite(nodes, account)));
    }
    try {
      Nemesis nemesis = new Nemesis(cluster, context.recorder(), context.disturbances());
      for (int round = 0; round < rounds && violations.isEmpty(); round++) {
        FaultPlan plan =
            FaultPlan.random(
                random,
                cluster.numbers(),
                cluster.leaders().values(),
                FAULTS.get(round % FAULTS.size()));
        out.accept("round " + (round + 1) + ": " + plan.fault());
        nemesis.carryOut(plan);
        nemesis.expectAllReady(HEALS_WITHIN);
      }
    } finally {
      end.countDown();
    }
    for (Thread client : clients) {
      client.join();
    }
  }

  private Thread repeat(CountDownLatch end, int pauseMillis, Nemesis.Action action) {
    Thread client =
        new Thread(
            () ->
                verify(
                    () -> {
                      while (!end.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                        action.run();
                      }
                    }));
    client.start();
    return client;
  }

  private void restore(DavNodes nodes) throws IOException, InterruptedException {
    Path directory = cluster.directory();
    String backups = directory.resolve("backups").toString();
    String key = "--key-file=" + directory.resolve("backup-key");
    cluster.administer(HEALS_WITHIN, out, "", "backup", "create", backups, key);
    List<CardLoad> atBackup = books.stream().map(CardLoad::snapshot).toList();
    for (CardLoad book : books) {
      for (int i = 0; i < 10; i++) {
        book.write(nodes);
      }
      book.check(nodes);
    }
    int mailed = meetings.mailed();
    Path data = directory.resolve("restored");
    List<String> settings = new ArrayList<>(meetings.settings());
    settings.add("staffetta { store.partitions = 2, domains.check-interval = 0s }");
    try (ServerProcess node =
            new ServerProcess(data, "node1", settings, ProcessCluster.JAVA_OPTIONS);
        CliProcess restore =
            new CliProcess(
                directory.resolve("restore.log"),
                ProcessCluster.JAVA_OPTIONS,
                List.of(
                    "restore", backups, key, "--config", data.resolve("node1.conf").toString()))) {
      restore.await();
      node.start();
      DavNodes restored = clientsOf(data, List.of(node));
      for (int i = 0; i < books.size(); i++) {
        books.get(i).checkRestored(restored, atBackup.get(i));
      }
      meetings.check(restored).forEach(this::violate);
    }
    if (meetings.mailed() != mailed) {
      violate("the restored cluster has sent invitations");
    }
    out.accept(
        "a restored node has the backup's cards and meetings, and refuses later sync tokens");
  }

  private DavNodes clientsOf(Path data, List<ServerProcess> nodes) throws IOException {
    List<LightweightDavClient> clients = new ArrayList<>();
    for (ServerProcess node : nodes) {
      clients.add(
          LightweightDavClient.ofNode(
                  node.ports().web(), data.resolve(node.name()), context.scene().password())
              .within(Duration.ofMinutes(1)));
    }
    return new DavNodes(clients, HEALS_WITHIN);
  }

  private void verify(Nemesis.Action action) {
    try {
      action.run();
    } catch (IOException | InterruptedException | RuntimeException e) {
      violate(Throwables.getStackTraceAsString(e));
    }
  }

  private void violate(String what) {
    violations.add(new Violation("contacts and calendars survive faults", what, List.of()));
  }

  @Override
  public ProcessCluster cluster() {
    return context.cluster();
  }

  @Override
  public void report(List<Violation> found) {
    context.report(found);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    meetings.close();
    context.close();
  }
}
