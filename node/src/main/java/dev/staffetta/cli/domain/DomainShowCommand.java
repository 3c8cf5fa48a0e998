package dev.staffetta.cli.domain;

import dev.staffetta.admin.domain.DomainSettingsRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.TablePrinter;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta domain show}: lists the settings of a domain. */
@Command(name = "show", description = "Show a domain's settings, and what each of them does.")
final class DomainShowCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions api;

  @Parameters(paramLabel = "NAME", description = "The domain.")
  private String domain = "";

  @Option(names = "--json", description = "Print JSON, with only the settings that are set.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AdminClient client = api.client();
    DomainSettingsRoutes.DomainSettingsBody found =
        client.call(DomainSettingsRoutes.GET_DOMAIN_SETTINGS, domain);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(found));
    } else {
      new TablePrinter(out, List.of("SETTING", "VALUE", "SET BY", "DESCRIPTION"))
          .add(
              client.call(DomainSettingsRoutes.LIST_DOMAIN_SETTING_DEFINITIONS).stream()
                  .map(
                      setting ->
                          List.of(
                              setting.name(),
                              valueOf(setting.name(), found),
                              setting.operatorOnly() ? "operator" : "domain admin",
                              setting.description()))
                  .toList());
    }
    out.flush();
    return ExitCodes.SUCCESS;
  }

  private static String valueOf(String name, DomainSettingsRoutes.DomainSettingsBody found) {
    return found
        .settings()
        .getOrDefault(
            name,
            found.planLimits().containsKey(name) ? found.planLimits().get(name) + " (plan)" : "-");
  }
}
