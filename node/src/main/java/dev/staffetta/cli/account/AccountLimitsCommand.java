package dev.staffetta.cli.account;

import dev.staffetta.admin.domain.DomainSettingsRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.model.SettingType;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account limits}: shows or sets an account's own sending limits. */
@Command(
    name = "limits",
    description = {
      "Show or set how many remote recipients an account may send to.",
      "If the account has no limit of its own, the per-account limit of its domain or of the cluster applies."
    })
final class AccountLimitsCommand implements Callable<Integer> {
  private static final String DEFAULT = "default";

  @Mixin private AdminApiOptions api;

  @Parameters(paramLabel = "ADDRESS", description = "The account.")
  private String address = "";

  @Option(
      names = "--recipients-per-hour",
      paramLabel = "N",
      description = "A number, or 'default'.")
  private Optional<String> perHour = Optional.empty();

  @Option(names = "--recipients-per-day", paramLabel = "N", description = "A number, or 'default'.")
  private Optional<String> perDay = Optional.empty();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AdminClient client = api.client();
    DomainSettingsRoutes.SendingLimitsBody before =
        client.call(DomainSettingsRoutes.GET_SENDING_LIMITS, address);
    DomainSettingsRoutes.SendingLimitsBody limits =
        new DomainSettingsRoutes.SendingLimitsBody(
            perHour.map(this::parse).orElse(before.recipientsPerHour()),
            perDay.map(this::parse).orElse(before.recipientsPerDay()));
    if (!limits.equals(before)) {
      client.call(DomainSettingsRoutes.SET_SENDING_LIMITS, limits, address);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "recipients per hour: " + limits.recipientsPerHour().map(String::valueOf).orElse(DEFAULT));
    out.println(
        "recipients per day:  " + limits.recipientsPerDay().map(String::valueOf).orElse(DEFAULT));
    return ExitCodes.SUCCESS;
  }

  private Optional<Integer> parse(String text) {
    Optional<Integer> number = SettingType.COUNT.parser().apply(text);
    if (number.isEmpty() && !text.equals(DEFAULT)) {
      throw new ParameterException(
          spec.commandLine(), "a limit must be a whole number or 'default', not '" + text + "'");
    }
    return number;
  }
}
