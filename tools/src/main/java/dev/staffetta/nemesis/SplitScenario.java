package dev.staffetta.nemesis;

import dev.staffetta.nemesis.fault.Breakpoints;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.relay.RelayLoad;
import dev.staffetta.nemesis.relay.RelayPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Splits one partition after another, each with a {@link SplitFault}, while the relay is under
 * load. The history is checked after each split, and the relay's at the end.
 */
final class SplitScenario implements Scenario {
  private static final Duration TARGET_PAUSE = Duration.ofSeconds(2);

  private final List<SplitFault> faults;
  private final RelayLoad relay;
  private final ScenarioContext context;
  private final Random random;
  private final Consumer<String> out;

  SplitScenario(
      Path directory,
      List<SplitFault> faults,
      RelayPlan relayPlan,
      String javaOptions,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this.faults = faults.stream().filter(f -> f.isPossibleWith(relayPlan.nodes())).toList();
    this.random = new Random(relayPlan.seed());
    this.out = out;
    this.relay = new RelayLoad(relayPlan, out);
    ProcessCluster cluster =
        new ProcessCluster(
            directory,
            String.join(
                " ", ProcessCluster.JAVA_OPTIONS, javaOptions, Breakpoints.javaOption(directory)),
            true,
            Stream.of(FaultRoundRunner.SETTINGS, SplitInjector.SETTINGS, relay.settings())
                .flatMap(List::stream)
                .toList());
    if (!cluster.hasSmallDisks()) {
      out.accept(ProcessCluster.NO_DISKS);
    }
    this.context =
        ScenarioContext.set(cluster, relayPlan.nodes(), ScenarioContext.Accounts.numbered(0), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    StoreAudit audit = new StoreAudit(context.cluster(), context.recorder());
    SplitInjector injector = new SplitInjector(context, audit, random, out);
    injector.prepare(faults.size());
    relay.start(context.cluster(), Integer.MAX_VALUE);
    List<Duration> pauses = new ArrayList<>();
    for (SplitFault fault : faults) {
      if (fault instanceof SplitFault.None) {
        awaitEndOfExcuses();
        pauses.add(injector.split(fault).longestPause());
      } else {
        injector.split(fault);
      }
      List<Violation> violations = context.settle(injector.lastAccounts());
      if (!violations.isEmpty()) {
        return violations;
      }
      context.recorder().forgetReads();
    }
    relay.stopSubmitting();
    relay.finish().forEach(what -> context.recorder().complain("the relay", "all", what));
    audit.run(List.of());
    if (!pauses.isEmpty()) {
      out.accept(
          String.format(
              Locale.ROOT,
              "longest pause of writes in an undisturbed split: %.2f s (target: under %d s)",
              Collections.max(pauses).toMillis() / 1e3,
              TARGET_PAUSE.toSeconds()));
    }
    return context.settle();
  }

  /** Waits for all grace periods to end; after that, any lost session is a violation. */
  private void awaitEndOfExcuses() throws InterruptedException {
    List<String> nodes = context.cluster().addresses().stream().map(NodeAddress::name).toList();
    long deadline = System.nanoTime() + ScenarioContext.HEALS_WITHIN.toNanos();
    while (context.disturbances().areAny(nodes, context.recorder().now())
        && System.nanoTime() < deadline) {
      Thread.sleep(200);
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
    try (relay) {
      context.close();
    }
  }
}
