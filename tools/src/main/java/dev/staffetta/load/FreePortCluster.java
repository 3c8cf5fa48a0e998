package dev.staffetta.load;

import dev.staffetta.load.network.Delays;
import dev.staffetta.load.network.SimulatedNetwork;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Path;

/** A cluster of any build. Unlike a local cluster, whose ports are fixed, two can run at once. */
final class FreePortCluster implements StaffettaServer {
  private final LoopbackCluster cluster;
  private final SimulatedNetwork network;
  private final TargetServer target;

  /** Starts the cluster in an empty directory. */
  FreePortCluster(
      Path program, Path directory, int nodes, ServerSetup setup, String javaOptions, Delays delays)
      throws IOException, InterruptedException {
    cluster = new LoopbackCluster(directory, nodes, program);
    network = new SimulatedNetwork(directory, delays);
    try {
      cluster.configure(setup.settings(), javaOptions, network);
      cluster.start();
      cluster.awaitHealthy();
      target =
          new TargetServer(
              cluster.nodes().stream().map(node -> node.ports().smtp()).toList(),
              cluster.nodes().stream().map(node -> node.ports().imap()).toList(),
              setup.accounts(),
              PASSWORD,
              false);
      cluster.addAccounts(target, setup.hashCost());
      network.enable();
    } catch (IOException | InterruptedException e) {
      close();
      throw e;
    }
  }

  /** The JVM options that {@code staffetta cluster} of release 6960ab24 gives its nodes. */
  static String localClusterOptions(int nodes) {
    boolean hasFewCores = Runtime.getRuntime().availableProcessors() < 2 * nodes;
    return hasFewCores ? "-Xmx512m -XX:TieredStopAtLevel=1" : "-Xmx512m";
  }

  @Override
  public TargetServer target() {
    return target;
  }

  @Override
  public int pop3Port() {
    return first().ports().pop3();
  }

  @Override
  public ServerProcessStats processes() {
    return cluster.processes();
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    cluster.restart();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    cluster.close();
    network.close();
  }

  private ServerProcess first() {
    return cluster.nodes().get(0);
  }
}
