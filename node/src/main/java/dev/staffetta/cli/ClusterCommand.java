package dev.staffetta.cli;

import dev.staffetta.admin.AdminConsolePort;
import dev.staffetta.admin.AdminToken;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.local.LocalCluster;
import dev.staffetta.cli.local.LocalNodeSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code staffetta cluster}: a whole cluster on this machine, in one terminal. */
@Command(
    name = "cluster",
    description = {
      "Runs a local cluster, a process a node, until Ctrl-C or SIGTERM.",
      "A node that dies is started again after a second. On an empty DIR it makes the domain"
          + " example.com with accounts alice and bob and prints their passwords; on a DIR that has"
          + " a cluster it starts that one, with more nodes than it had if N is larger.",
      "Settings in DIR/staffetta.conf, if there is such a file, hold for every node."
    })
final class ClusterCommand implements Callable<Integer> {
  private static final int MAX_NODES = 5;
  private static final int DEFAULT_NODES = 3;
  private static final Pattern NODE_DIRECTORY = Pattern.compile("node([1-9][0-9]*)");

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "How many nodes, 1 to 5. Default: as many as DIR has, 3 on an empty one. Of three or more"
              + " any one may die.")
  private Optional<Integer> nodes = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where all data is kept. Default: ${DEFAULT-VALUE}.",
      defaultValue = "${env:STAFFETTA_DATA:-data}")
  private Path data = Path.of("data");

  @Override
  public Integer call() throws Exception {
    Path directory = data.toAbsolutePath().normalize();
    int present = nodesIn(directory);
    int wanted = nodes.orElse(present == 0 ? DEFAULT_NODES : present);
    if (wanted < 1 || wanted > MAX_NODES) {
      throw usage("--nodes is from 1 to " + MAX_NODES + ", not " + wanted);
    }
    if (wanted < present) {
      throw usage(
          directory
              + " has a cluster of "
              + present
              + " nodes, and --nodes "
              + wanted
              + " would leave some of them out; leave --nodes away, or take one out: 'staffetta"
              + " node"
              + " remove node%d' while it runs, then stop it and delete ".formatted(present)
              + directory.resolve("node" + present));
    }
    ExistingSettings.warnIfIgnored(directory, spec.commandLine().getErr());
    PrintWriter out = spec.commandLine().getOut();
    String token = prepare(directory, present == 0);
    LocalCluster cluster = new LocalCluster(directory, wanted, out);
    return new GracefulShutdown().run(() -> run(cluster, directory, token, out), cluster::close);
  }

  private static int run(LocalCluster cluster, Path directory, String token, PrintWriter out)
      throws CommandFailedException {
    List<AdminClient> clients = cluster.start(token);
    makeFirstAccounts(new DemoAccounts(directory, out), clients);
    out.println("Mail in a browser: " + LocalNodeSettings.webmailUrl(1));
    out.printf(
        "The cluster in a browser: %s/ with the token in %s%n",
        AdminConsolePort.url(clients.get(0).url().toString()), directory.resolve("admin-token"));
    out.flush();
    cluster.reportWhenReplicated(clients.get(0));
    cluster.awaitEnd();
    return Staffetta.DONE;
  }

  /** By the first node that lives: any of them may have died since it started. */
  private static void makeFirstAccounts(DemoAccounts accounts, List<AdminClient> clients)
      throws CommandFailedException {
    accounts.createIfPending(
        () -> clients.stream().filter(AdminClient::isAlive).findFirst().orElse(clients.get(0)));
  }

  /** Makes what the nodes share; returns the admin token. */
  private static String prepare(Path directory, boolean isNew) throws CommandFailedException {
    try {
      if (isNew) {
        DemoAccounts.markPending(directory);
      }
      return AdminToken.readOrCreate(directory.resolve("admin-token")).value();
    } catch (IOException e) {
      throw new CommandFailedException("cannot use " + directory + ": " + e.getMessage(), e);
    }
  }

  /** The highest number of a node there; 0: none. */
  private static int nodesIn(Path directory) throws CommandFailedException {
    if (!Files.isDirectory(directory)) {
      return 0;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .map(entry -> NODE_DIRECTORY.matcher(entry.getFileName().toString()))
          .filter(Matcher::matches)
          .mapToInt(matcher -> Integer.parseInt(matcher.group(1)))
          .max()
          .orElse(0);
    } catch (IOException e) {
      throw new CommandFailedException("cannot read " + directory + ": " + e.getMessage(), e);
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
