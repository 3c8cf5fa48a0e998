package dev.staffetta.load.aged;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import com.google.common.base.Throwables;
import dev.staffetta.load.LoopbackCluster;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * Runs named steps, and prints the outcome and time of each. After a failure it goes on, and
 * restarts any node that has died.
 *
 * @param isChosen by a step's name with the prefix
 * @param failures collects the failed steps
 */
record StepRunner(
    LoopbackCluster cluster, Predicate<String> isChosen, String prefix, List<String> failures) {
  private static final int MAX_REASON_LENGTH = 400;

  interface Action {
    void run() throws Exception;
  }

  /** A runner whose steps have a longer prefix. */
  StepRunner within(String name) {
    return new StepRunner(cluster, isChosen, prefix + name + "/", failures);
  }

  void run(String name, Action action) throws IOException, InterruptedException {
    if (!isChosen.test(prefix + name)) {
      return;
    }
    Stopwatch watch = Stopwatch.createStarted();
    try {
      action.run();
      print("ok", watch, prefix + name);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception | AssertionError e) {
      // A command's output ends with the cause, which the short reason omits.
      Files.writeString(
          cluster.nodes().get(0).directory().resolve("failures.log"),
          prefix + name + ": " + Throwables.getStackTraceAsString(e),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      fail(
          name,
          watch,
          Ascii.truncate(e.toString(), MAX_REASON_LENGTH, "...").replaceAll("\\s+", " "));
    }
    List<ServerProcess> dead = cluster.nodes().stream().filter(node -> !node.isAlive()).toList();
    for (ServerProcess node : dead) {
      fail(name, watch, node.name() + " has died; see " + node.log());
      node.launch();
    }
    for (ServerProcess node : dead) {
      node.awaitGreeting();
    }
  }

  private void fail(String name, Stopwatch watch, String reason) {
    String failure = prefix + name + ": " + reason;
    failures.add(failure);
    print("FAILED", watch, failure);
  }

  private static void print(String outcome, Stopwatch watch, String text) {
    System.out.printf(Locale.ROOT, "%-6s %,8d ms  %s%n", outcome, watch.elapsed().toMillis(), text);
  }
}
