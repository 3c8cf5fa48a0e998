package dev.staffetta.load;

import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The packaged product with its usual settings, one node or several. */
interface StaffettaServer extends ComparedServer {

  String PASSWORD = "secret-of-the-load";

  /** The setting that keeps a node from looking up its domains' DNS records. */
  String NO_DNS_MONITOR = "staffetta.domains.check-interval = 0s";

  /**
   * Starts it in an empty directory.
   *
   * @param nodes size of the local cluster; 0 for one server on free ports
   */
  static StaffettaServer start(Path directory, int nodes, ServerSetup setup, String javaOptions)
      throws IOException, InterruptedException {
    return nodes == 0
        ? new StaffettaSingleNode(
            ServerProcess.repository(), directory, setup, PASSWORD, javaOptions)
        : new StaffettaCluster(directory, nodes, setup, PASSWORD, javaOptions);
  }

  ServerProcessStats processes() throws IOException;

  @Override
  default String compilers() throws IOException {
    List<Long> pids = processes().pids();
    return JvmDescription.of(pids.get(0)) + "; pids " + pids;
  }

  @Override
  default long cpuMillis() throws IOException {
    return processes().cpuMillis();
  }
}
