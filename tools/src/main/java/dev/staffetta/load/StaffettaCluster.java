package dev.staffetta.load;

import dev.staffetta.process.ClusterProcess;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The packaged product as {@code staffetta cluster} starts it; clients use all its nodes. */
final class StaffettaCluster implements StaffettaServer {

  private final ClusterProcess cluster;
  private final TargetServer target;

  /** Starts the cluster in an empty directory. */
  StaffettaCluster(
      Path directory, int nodes, ServerSetup setup, String password, String javaOptions)
      throws IOException, InterruptedException {
    cluster = new ClusterProcess(directory, nodes, javaOptions);
    target =
        new TargetServer(cluster.ports(25), cluster.ports(143), setup.accounts(), password, false);
    Files.write(Files.createDirectories(directory).resolve("staffetta.conf"), setup.settings());
    try {
      cluster.start();
      cluster.administer(
          "", "account", "import", target.accountsFile(directory, setup.hashCost()).toString());
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  @Override
  public TargetServer target() {
    return target;
  }

  @Override
  public int pop3Port() {
    return cluster.ports(110).get(0);
  }

  @Override
  public ServerProcessStats processes() throws IOException {
    return new ServerProcessStats(cluster.pids());
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    cluster.close();
    cluster.start();
  }

  @Override
  public void close() throws InterruptedException {
    cluster.close();
  }
}
