package dev.staffetta.cli.spam;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.SpamModelRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.Confirmation;
import dev.staffetta.cli.terminal.SubcommandUsage;
import dev.staffetta.inbound.spamtraining.ClusterSpamTraining.ModelStatus;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code staffetta spam}: trains, shows and resets the cluster's spam model. */
@Command(
    name = "spam",
    description = "Train, show and reset the cluster's spam model.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = SpamTrainCommand.class)
public final class SpamCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "status", description = "Show whether the model is active, and its samples.")
  void status(
      @Mixin AdminApiOptions api,
      @Option(names = "--json", description = "Print JSON.") boolean isJson)
      throws CommandFailedException {
    ModelStatus status = api.client().call(SpamModelRoutes.GET_SPAM_MODEL);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(status));
    } else {
      print(out, status);
    }
    out.flush();
  }

  @Command(
      name = "reset",
      description = "Delete the cluster's spam model and samples. Domain and account models stay.")
  void reset(@Mixin AdminApiOptions api, @Mixin Confirmation confirmation)
      throws CommandFailedException {
    confirmation.require("Delete the cluster's spam model, with what all tenants have trained?");
    api.client().call(SpamModelRoutes.RESET_SPAM_MODEL);
    PrintWriter out = spec.commandLine().getOut();
    out.println("deleted the cluster's spam model");
    out.flush();
  }

  static void print(PrintWriter out, ModelStatus status) {
    out.println(
        status.isActive()
            ? "model: active"
            : "model: not active; it needs spam and legitimate mail from 'staffetta spam train', or from "
                + status.requiredSources()
                + " tenants");
    out.println("samples: " + status.spamSamples() + " spam, " + status.otherSamples() + " other");
    out.println("sources: " + status.sources() + " (tenants, and the operator)");
    if (status.isRebuilding()) {
      out.println("the model is being rebuilt; the latest samples are not counted yet");
    }
  }
}
