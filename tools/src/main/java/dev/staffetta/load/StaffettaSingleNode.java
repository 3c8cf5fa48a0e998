package dev.staffetta.load;

import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The packaged product, one node, with its usual settings. */
final class StaffettaSingleNode implements StaffettaServer {
  private final ServerProcess process;
  private final TargetServer target;

  /** Starts a built checkout or a distribution in an empty directory. */
  StaffettaSingleNode(
      Path program, Path directory, ServerSetup setup, String password, String javaOptions)
      throws IOException, InterruptedException {
    process = new ServerProcess(directory, "node1", setup.settings(), javaOptions);
    process.install(program);
    target =
        new TargetServer(
            List.of(process.ports().smtp()),
            List.of(process.ports().imap()),
            setup.accounts(),
            password,
            false);
    Path file = target.accountsFile(directory, setup.hashCost());
    try {
      process.start();
      process.administer("", "domain", "add", "example.com");
      process.administer("", "account", "import", file.toString());
    } catch (IOException | InterruptedException e) {
      process.close();
      throw e;
    }
  }

  @Override
  public TargetServer target() {
    return target;
  }

  @Override
  public int pop3Port() {
    return process.ports().pop3();
  }

  @Override
  public ServerProcessStats processes() {
    return new ServerProcessStats(List.of(process.pid()));
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    process.kill();
    process.start();
  }

  @Override
  public void close() throws InterruptedException {
    process.close();
  }
}
