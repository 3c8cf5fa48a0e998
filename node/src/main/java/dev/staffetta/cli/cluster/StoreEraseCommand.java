package dev.staffetta.cli.cluster;

import dev.staffetta.admin.cluster.ErasureRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.InterruptMessageHook;
import dev.staffetta.store.fileerasure.ErasureStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code staffetta store erase}: erases purged data from the files of all nodes. */
@Command(
    name = "erase",
    description = {
      "Erase all permanently deleted (purged) data from all nodes' files now, ahead of schedule.",
      "It rewrites the database (LevelDB) and every file of message bodies that holds deleted mail. Mail keeps flowing, and the work continues if this command is interrupted. The exit code is 1 if a node cannot finish."
    })
final class StoreEraseCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

  /** Long enough for a restart of the node that is asked. */
  private static final Duration POLL_TIMEOUT = Duration.ofMinutes(5);

  @Mixin private AdminApiOptions api;

  @Option(names = "--no-wait", description = "Return at once; 'staffetta status' shows the result.")
  private boolean isNotAwaited;

  @Option(names = "--json", description = "Print JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AdminClient client = api.client();
    ErasureStatus started = client.call(ErasureRoutes.ERASE_FILES);
    ErasureStatus status = isNotAwaited ? started : await(client, started);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(status));
    } else {
      printSummary(out, status);
      out.println(
          "Backups, logs, the audit log and the mail trace have their own retention; see docs/operate/erasure.md.");
    }
    out.flush();
    if (!isNotAwaited
        && status.state().equals(ErasureStatus.BLOCKED)
        && !hasReached(status, started)) {
      throw new CommandFailedException(
          "not everything was erased; repeat the command once this is resolved: "
              + String.join(", ", status.slowestNodes()));
    }
    return ExitCodes.SUCCESS;
  }

  /** The lines that {@code staffetta status} shows too. */
  static void printSummary(PrintWriter out, ErasureStatus status) {
    if (status.state().equals(ErasureStatus.OFF)) {
      out.println("erasure: begins when the upgrade is finalized");
      return;
    }
    out.println(
        status
            .erasedBefore()
            .map(time -> "erasure: data purged before " + time + " is gone from every node")
            .orElse("erasure: the first round has not finished"));
    boolean isHeldBack =
        !status.state().equals(ErasureStatus.SCHEDULED)
            || status.nodes().stream().anyMatch(ErasureStatus.NodeErasureStatus::blocked);
    if (isHeldBack) {
      out.println("erasure waits for " + String.join(", ", status.slowestNodes()));
    }
  }

  private ErasureStatus await(AdminClient client, ErasureStatus started)
      throws CommandFailedException {
    PrintWriter err = spec.commandLine().getErr();
    ErasureStatus status = started;
    long printedNanos = System.nanoTime();
    try (InterruptMessageHook hook =
        new InterruptMessageHook(err, "the work continues in the background")) {
      while (status.state().equals(ErasureStatus.RUNNING) && !hasReached(status, started)) {
        Thread.sleep(POLL_INTERVAL.toMillis());
        status = poll(client);
        if (!isJson && System.nanoTime() - printedNanos > PROGRESS_INTERVAL.toNanos()) {
          printedNanos = System.nanoTime();
          err.println("waiting for " + String.join(", ", status.slowestNodes()));
          err.flush();
        }
      }
      return status;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted; the work continues in the background", e);
    }
  }

  /** Whether this command's request is done; the state is that of the latest one. */
  private static boolean hasReached(ErasureStatus status, ErasureStatus started) {
    Instant requested = started.requestedAt().map(Instant::parse).orElse(Instant.MAX);
    return status
        .erasedBefore()
        .map(Instant::parse)
        .filter(time -> !time.isBefore(requested))
        .isPresent();
  }

  private static ErasureStatus poll(AdminClient client)
      throws CommandFailedException, InterruptedException {
    long deadline = System.nanoTime() + POLL_TIMEOUT.toNanos();
    while (true) {
      try {
        return client.call(ErasureRoutes.GET_ERASURE);
      } catch (CommandFailedException e) {
        if (!e.isTransient() || System.nanoTime() - deadline > 0) {
          throw new CommandFailedException(
              "the erasure continues, and 'staffetta status' shows it, but this command cannot follow it: "
                  + e.getMessage(),
              e);
        }
        Thread.sleep(POLL_INTERVAL.toMillis());
      }
    }
  }
}
