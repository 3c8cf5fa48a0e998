package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Runs the same rows on several servers, and prints the results. It closes the servers. */
final class ServerComparison implements AutoCloseable {
  private final List<String> names = new ArrayList<>();
  private final List<ComparedServer> servers = new ArrayList<>();

  /** The first server that is added is compared with each of the others. */
  void add(String name, ComparedServer server) {
    names.add(name);
    servers.add(server);
  }

  void run(List<ComparisonRow> rows, Procedure.Timing timing, Consumer<String> out)
      throws Exception {
    for (int i = 0; i < servers.size(); i++) {
      out.accept(names.get(i) + ": " + servers.get(i).compilers());
    }
    if (servers.size() > 1) {
      out.accept("Ratios: a speed above 1 is better; a latency or CPU time below 1 is better.");
    }
    ComparisonReport report = new ComparisonReport(names);
    for (ComparisonRow row : rows) {
      Parallel.run(
          servers.size(),
          i -> {
            row.procedure().prepare(servers.get(i));
            return i;
          });
      report.lines(row, row.procedure().measure(new ComparedServers(servers), timing)).forEach(out);
    }
  }

  @Override
  public void close() throws InterruptedException, ExecutionException {
    if (!servers.isEmpty()) {
      Parallel.run(
          servers.size(),
          i -> {
            servers.get(i).close();
            return i;
          });
    }
  }
}
