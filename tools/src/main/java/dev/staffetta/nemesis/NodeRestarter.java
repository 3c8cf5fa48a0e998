package dev.staffetta.nemesis;

import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/** Restarts a node as an operator does: SIGTERM, start, wait until the cluster is healthy. */
record NodeRestarter(ScenarioContext context, Consumer<String> out) {
  /** The default of {@code node.shutdown-deadline}, and a little for the process to end. */
  private static final Duration STOPS_WITHIN = Duration.ofSeconds(35);

  private static final Duration STARTS_WITHIN = Duration.ofSeconds(60);
  private static final Duration HEALTHY_AFTER = Duration.ofSeconds(3);
  private static final int MILLIS_BETWEEN_NODES = 5_000;

  /** What is done while the node is stopped. */
  interface WhileStopped {
    void run(ServerProcess node) throws IOException, InterruptedException;
  }

  /** Lets the load run for some seconds first. */
  void restart(int node, WhileStopped whileStopped) throws IOException, InterruptedException {
    restart(node, "TERM", whileStopped);
  }

  /** Stops the node with the given signal. */
  void restart(int node, String signal, WhileStopped whileStopped)
      throws IOException, InterruptedException {
    Thread.sleep(MILLIS_BETWEEN_NODES);
    String name = "node" + node;
    ServerProcess process = context.cluster().process(node);
    context.disturbances().begin(name, context.recorder().now());
    long began = System.nanoTime();
    process.signal(signal);
    if (!process.awaitEnd(STOPS_WITHIN)) {
      complain(name, "has not stopped " + STOPS_WITHIN + " after SIG" + signal);
      process.kill();
    }
    long stopped = System.nanoTime();
    whileStopped.run(process);
    process.start();
    long greeted = System.nanoTime();
    context
        .cluster()
        .awaitReady(STARTS_WITHIN)
        .forEach(
            n -> complain(n, "is not ready " + STARTS_WITHIN + " after " + name + " came back"));
    awaitWhole(name);
    long whole = System.nanoTime();
    context.disturbances().end(name, context.recorder().now() + HEALTHY_AFTER.toNanos());
    out.accept(
        String.format(
            Locale.ROOT,
            "%s: stopped in %.1f s, greets after another %.1f s, all whole after another %.1f s",
            name,
            (stopped - began) / 1e9,
            (greeted - stopped) / 1e9,
            (whole - greeted) / 1e9));
  }

  private void awaitWhole(String name) throws InterruptedException {
    long deadline = System.nanoTime() + STARTS_WITHIN.toNanos();
    while (!context.cluster().isWhole()) {
      if (System.nanoTime() > deadline) {
        complain(name, "the cluster is not whole " + STARTS_WITHIN + " after it came back");
        return;
      }
      Thread.sleep(200);
    }
  }

  private void complain(String node, String what) {
    context.recorder().complain("the operator", node, what);
  }
}
