package dev.staffetta.cli.domain;

import com.google.common.base.Joiner;
import dev.staffetta.admin.domain.PlanRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.SubcommandUsage;
import dev.staffetta.cli.terminal.TablePrinter;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta plan}: manages named sets of limits. */
@Command(
    name = "plan",
    description = {
      "Manage plans: named sets of limits for domains.",
      "'staffetta domain set NAME plan=PLAN' assigns one. A domain's own limits take precedence."
    },
    synopsisSubcommandLabel = "COMMAND")
public final class PlanCommands implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(
      name = "list",
      description = "List the plans, their limits, and how many domains have each.")
  void list(
      @Mixin AdminApiOptions api,
      @Option(names = "--json", description = "Print JSON.") boolean isJson)
      throws CommandFailedException {
    List<PlanRoutes.PlanBody> plans = api.client().call(PlanRoutes.LIST_PLANS);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(plans));
    } else {
      new TablePrinter(out, List.of("PLAN", "DOMAINS", "LIMITS"))
          .add(
              plans.stream()
                  .map(
                      plan ->
                          List.of(
                              plan.name(),
                              Long.toString(plan.domains()),
                              Joiner.on(' ').withKeyValueSeparator('=').join(plan.limits())))
                  .toList());
    }
    out.flush();
  }

  @Command(
      name = "set",
      description = "Add a plan, or change its limits for all domains that have it.")
  void set(
      @Mixin AdminApiOptions api,
      @Parameters(index = "0", paramLabel = "PLAN", description = "The plan, such as basic.")
          String name,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "LIMIT=VALUE",
              description =
                  "Such as max-accounts=10 or max-storage=50G. An empty value removes the limit.")
          List<String> assignments)
      throws CommandFailedException {
    api.client()
        .call(
            PlanRoutes.SET_PLAN,
            new PlanRoutes.PlanChanges(
                Optional.of(
                    DomainSetCommand.parse(
                        spec, Objects.requireNonNullElse(assignments, List.of())))),
            name);
  }

  @Command(name = "remove", description = "Remove a plan that no domain has.")
  void remove(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "PLAN", description = "The plan.") String name)
      throws CommandFailedException {
    api.client().call(PlanRoutes.REMOVE_PLAN, name);
  }
}
