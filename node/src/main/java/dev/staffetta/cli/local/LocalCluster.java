package dev.staffetta.cli.local;

import dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.node.Node;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Starts, supervises, restarts and stops the node processes of a local cluster. */
public final class LocalCluster {
  private static final Duration POLL = Duration.ofMillis(100);

  /** Of a partition, where there are nodes enough. */
  private static final int REPLICAS = 3;

  private final Path directory;
  private final PrintWriter out;
  private final List<NodeProcess> nodes = new ArrayList<>();

  /**
   * @param directory of all data, absolute
   * @param size how many nodes
   */
  public LocalCluster(Path directory, int size, PrintWriter out) {
    this.directory = directory;
    this.out = out;
    for (int number = 1; number <= size; number++) {
      nodes.add(new NodeProcess(directory, number, size, this::say));
    }
  }

  /**
   * Starts every node and waits until all have started; fails when one of them ends before it has.
   * One that dies later is started again. They need not take mail: with little room on the disk, or
   * drained, people read theirs all the same.
   */
  public List<AdminClient> start(String token) throws CommandFailedException {
    for (NodeProcess node : nodes) {
      node.start();
    }
    SortedMap<Integer, AdminClient> started = new TreeMap<>();
    long deadline = System.nanoTime() + Node.START_TIMEOUT.toNanos();
    while (started.size() < nodes.size()) {
      for (int i = 0; i < nodes.size(); i++) {
        if (started.containsKey(i)) {
          continue;
        }
        NodeProcess node = nodes.get(i);
        Optional<NodeProcess.Started> now = node.startedWithin(POLL, token);
        if (now.isPresent()) {
          started.put(i, now.get().client());
          node.enableRestart();
          sayUp(node, now.get());
        } else if (System.nanoTime() > deadline) {
          throw new CommandFailedException(
              node.name()
                  + " has not started after "
                  + Node.START_TIMEOUT.toMinutes()
                  + " minutes; see its node.log");
        }
      }
    }
    say("Data in " + directory + "; Ctrl-C stops the cluster.");
    return List.copyOf(started.values());
  }

  /**
   * Says when every partition has as many replicas as it will have; waits for that beside all else.
   */
  public void reportWhenReplicated(AdminClient client) {
    int wanted = Math.min(REPLICAS, nodes.size());
    if (wanted == 1) {
      return;
    }
    Thread waiting =
        new Thread(
            () -> {
              try {
                while (!isReplicated(client, wanted)) {
                  TimeUnit.SECONDS.sleep(1);
                }
                say("Every partition has its " + wanted + " replicas.");
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "wait-for-replicas");
    waiting.setDaemon(true);
    waiting.start();
  }

  /** No while nobody can tell, as when the node that is asked starts again. */
  private static boolean isReplicated(AdminClient client, int wanted) {
    try {
      List<PartitionStatus> partitions = client.status().partitions();
      return !partitions.isEmpty()
          && partitions.stream().allMatch(partition -> readyReplicas(partition) >= wanted);
    } catch (CommandFailedException e) {
      return false;
    }
  }

  private static long readyReplicas(PartitionStatus partition) {
    return partition.replicas().stream().filter(replica -> replica.state().equals("ready")).count();
  }

  private void sayUp(NodeProcess node, NodeProcess.Started started) {
    say(node.name() + " is up, pid " + node.pid());
    started.status().listeners().stream()
        .map(l -> String.format("  %-12s %s:%d  %s", l.name(), l.host(), l.port(), l.tls()))
        .forEach(this::say);
    say(String.format("  %-12s %s", "admin", started.client().url()));
    if (!started.client().isReady()) {
      say("  It is not accepting new mail; run 'staffetta status' for the reason.");
    }
  }

  /** Waits until it is closed. */
  public void awaitEnd() {
    nodes.forEach(NodeProcess::awaitEnd);
  }

  /** Stops all nodes at the same time, in order, and waits for them. May be called twice. */
  public void close() {
    nodes.forEach(NodeProcess::stop);
    nodes.forEach(NodeProcess::awaitEnd);
  }

  private synchronized void say(String line) {
    out.println(line);
    out.flush();
  }
}
