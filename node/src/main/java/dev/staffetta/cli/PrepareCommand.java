package dev.staffetta.cli;

import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.local.LocalNodeSettings;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * {@code staffetta prepare}: briefly runs a temporary server under a typical workload. The launcher
 * has told the JVM to archive the classes that it loads, so that later starts are faster (class
 * data sharing, JEP 350).
 */
@Command(
    name = "prepare",
    description = {
      "Makes later starts of this installation quicker, with the Java that runs this.",
      "Runs a server on free ports of loopback for some seconds and keeps what Java had to load."
          + " Once after unpacking, and again after Java was updated; without it all works, but"
          + " starts take twice as long."
    })
final class PrepareCommand implements Callable<Integer> {
  @Override
  public Integer call() throws Exception {
    Path directory = Files.createTempDirectory("staffetta-prepare");
    try {
      Path settings = directory.resolve("staffetta.conf");
      Files.writeString(settings, LocalNodeSettings.onFreePorts(directory.resolve("data")));
      Node node = Node.start(SettingsLoader.load(settings));
      try {
        AdminClient admin = new AdminClient(node.adminUrl(), node.token());
        admin.domains().add(ProtocolWarmUp.DOMAIN);
        admin.accounts().add(ProtocolWarmUp.ACCOUNT, ProtocolWarmUp.PASSWORD);
        admin.status();
        new ProtocolWarmUp(node.listeners()).run();
      } finally {
        node.stop();
      }
    } finally {
      delete(directory);
    }
    return Staffetta.DONE;
  }

  private static void delete(Path directory) throws IOException {
    List<Path> all;
    try (Stream<Path> files = Files.walk(directory)) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : all) {
      Files.delete(file);
    }
  }
}
