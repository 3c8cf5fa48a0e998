package dev.staffetta.cli;

import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.config.Settings;
import dev.staffetta.node.NodeDirectory;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.identity.SingleNodeRecovery;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code staffetta recover}: recovers a cluster from its only surviving node. */
@Command(
    name = "recover",
    description = {
      "Makes a cluster of the one node that is left, when most of its nodes are gone for good; or,"
          + " with --restored, prepares data that was restored from a backup for its first start.",
      "Either way every mailbox gets a new UIDVALIDITY and all JMAP states become invalid, so that"
          + " mail clients resynchronize.",
      "The node must not run. With --others-are-gone: of what was acknowledged it has all but perhaps the last moments"
          + " before the others went. If those come back with their old data, they are refused:"
          + " give them an empty data directory, and they fetch what the cluster has. Interrupted,"
          + " it is finished by the next start, or by running it again."
    })
final class RecoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(names = "--config", paramLabel = "FILE", description = "The node's settings.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--others-are-gone",
      description = "Says that you know it: they will never come back.")
  private boolean areOthersGone;

  @Option(
      names = "--restored",
      description =
          "The data directory is a restored copy. Replicas stay on the nodes they are on.")
  private boolean isRestored;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "With --restored, on each further node of a restored cluster: what the first printed.")
  private Optional<String> id = Optional.empty();

  @Override
  public Integer call() throws CommandFailedException {
    if (!areOthersGone && !isRestored) {
      throw new ParameterException(
          spec.commandLine(),
          "this is for when the other nodes never come back; if so, say --others-are-gone. For data"
              + " that was restored from a backup, say --restored");
    }
    if (id.isPresent() && areOthersGone) {
      throw new ParameterException(spec.commandLine(), "--id is for --restored alone");
    }
    Settings settings = ServeCommand.settings(file);
    SingleNodeRecovery.Outcome outcome;
    try (NodeDirectory directory = NodeDirectory.open(settings.node().directory())) {
      Path store = directory.path().resolve("store");
      outcome =
          areOthersGone
              ? SingleNodeRecovery.recover(store)
              : SingleNodeRecovery.restored(store, id);
    } catch (NodeStartException | StoreException e) {
      throw new CommandFailedException(e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandFailedException("the store cannot be changed: " + e, e);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (areOthersGone) {
      printSoleSurvivor(out, outcome);
    } else {
      printRestored(out, outcome);
    }
    out.println("Mail clients will resynchronize: every mailbox gets a new UIDVALIDITY.");
    return Staffetta.DONE;
  }

  private void printRestored(PrintWriter out, SingleNodeRecovery.Outcome outcome) {
    out.printf(
        "%s may be started; its data is of cluster %s now.%n", outcome.node(), outcome.cluster());
    if (id.isEmpty()) {
      out.println("If other nodes were restored with it, run this on each before it starts:");
      out.printf("  staffetta recover --config FILE --restored --id %s%n", outcome.cluster());
    }
  }

  private static void printSoleSurvivor(PrintWriter out, SingleNodeRecovery.Outcome outcome) {
    out.printf(
        "%s is the only node of its cluster now, with %d of %d partitions.%n",
        outcome.node(), outcome.kept().size(), outcome.kept().size() + outcome.lost().size());
    if (!outcome.lost().isEmpty()) {
      out.printf(
          "It had no replica of partitions %s that can be used: they begin empty.%n",
          outcome.lost());
    }
    outcome
        .setAside()
        .forEach(place -> out.printf("What cannot be used of a replica lies in %s.%n", place));
    out.printf(
        "Its data is of cluster %s from now on, and no other node's is.%n", outcome.cluster());
    out.println("Start it, then 'staffetta node remove NAME --force' each node that is gone.");
  }
}
