package dev.staffetta.node.cli;

import dev.staffetta.node.ControlCharacterEscaper;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.node.cli.access.AdministratorCommand;
import dev.staffetta.node.cli.access.AuditCommand;
import dev.staffetta.node.cli.access.TokenCommand;
import dev.staffetta.node.cli.account.AbuseCommand;
import dev.staffetta.node.cli.account.AccountCommands;
import dev.staffetta.node.cli.backup.BackupCommand;
import dev.staffetta.node.cli.backup.RestoreCommand;
import dev.staffetta.node.cli.client.AdminClient;
import dev.staffetta.node.cli.client.CommandFailedException;
import dev.staffetta.node.cli.cluster.EncryptionCommand;
import dev.staffetta.node.cli.cluster.JobCommand;
import dev.staffetta.node.cli.cluster.NodeCommand;
import dev.staffetta.node.cli.cluster.SecretsCommand;
import dev.staffetta.node.cli.cluster.SendingAddressesCommand;
import dev.staffetta.node.cli.cluster.StatusCheck;
import dev.staffetta.node.cli.cluster.StatusCommand;
import dev.staffetta.node.cli.cluster.StoreCommand;
import dev.staffetta.node.cli.cluster.SupportBundleCommand;
import dev.staffetta.node.cli.cluster.TlsCommand;
import dev.staffetta.node.cli.cluster.UpgradeCommand;
import dev.staffetta.node.cli.domain.AliasCommand;
import dev.staffetta.node.cli.domain.ApplyCommand;
import dev.staffetta.node.cli.domain.DomainCommands;
import dev.staffetta.node.cli.domain.PlanCommands;
import dev.staffetta.node.cli.domain.WebhookCommand;
import dev.staffetta.node.cli.migrate.ExportCommand;
import dev.staffetta.node.cli.migrate.ImportCommand;
import dev.staffetta.node.cli.migrate.MigrationCommand;
import dev.staffetta.node.cli.queue.DeliverabilityCommand;
import dev.staffetta.node.cli.queue.HeldCommand;
import dev.staffetta.node.cli.queue.PoolCommand;
import dev.staffetta.node.cli.queue.QuarantineCommand;
import dev.staffetta.node.cli.queue.QueueCommand;
import dev.staffetta.node.cli.queue.RelayClientCommand;
import dev.staffetta.node.cli.queue.ThrottleCommand;
import dev.staffetta.node.cli.queue.TraceCommand;
import dev.staffetta.node.cli.server.ClusterCommand;
import dev.staffetta.node.cli.server.PrepareCommand;
import dev.staffetta.node.cli.server.RecoverCommand;
import dev.staffetta.node.cli.server.ServeCommand;
import dev.staffetta.node.cli.server.SetupCommand;
import dev.staffetta.node.cli.spam.SpamCommand;
import dev.staffetta.node.cli.standby.StandbyCommand;
import dev.staffetta.node.cli.terminal.EscapedOutput;
import dev.staffetta.node.cli.terminal.ExitCodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The entry point of the command line: its subcommands and their exit codes. */
@Command(
    name = "staffetta",
    description = "A clustered mail server for SMTP, IMAP, POP3 and JMAP.",
    scope = CommandLine.ScopeType.INHERIT,
    mixinStandardHelpOptions = true,
    versionProvider = Staffetta.VersionProvider.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {"", "Exit codes: 0 success, 1 failure, 2 usage error."})
public final class Staffetta implements Runnable {
  /** In the order of the help. */
  private static final List<Class<?>> COMMANDS =
      List.of(
          ClusterCommand.class,
          ServeCommand.class,
          SetupCommand.class,
          StatusCommand.class,
          NodeCommand.class,
          StoreCommand.class,
          SupportBundleCommand.class,
          UpgradeCommand.class,
          JobCommand.class,
          DomainCommands.class,
          PlanCommands.class,
          AccountCommands.class,
          AliasCommand.class,
          ApplyCommand.class,
          ImportCommand.class,
          MigrationCommand.class,
          ExportCommand.class,
          HeldCommand.class,
          QuarantineCommand.class,
          QueueCommand.class,
          TraceCommand.class,
          SpamCommand.class,
          AbuseCommand.class,
          PoolCommand.class,
          RelayClientCommand.class,
          SendingAddressesCommand.class,
          ThrottleCommand.class,
          DeliverabilityCommand.class,
          TokenCommand.class,
          WebhookCommand.class,
          AdministratorCommand.class,
          AuditCommand.class,
          TlsCommand.class,
          SecretsCommand.class,
          EncryptionCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          StandbyCommand.class,
          RecoverCommand.class,
          PrepareCommand.class,
          CompletionCommand.class);

  @Spec private CommandSpec spec;

  private Staffetta() {}

  public static void main(String[] arguments) {
    int exitCode = commandLine().execute(arguments);
    AdminClient.closeAll();
    System.exit(exitCode);
  }

  /**
   * A command line for one execution. It builds only the command that is run, because reading the
   * annotations of all commands takes longer than most commands do.
   */
  public static CommandLine commandLine() {
    return new CommandLine(new Staffetta()) {
      @Override
      public int execute(String... arguments) {
        addCommands(this, commandsFor(arguments));
        // Subcommands do not inherit what was set before they were added.
        setOut(getOut());
        setErr(getErr());
        return super.execute(arguments);
      }
    };
  }

  /**
   * A command line that has all commands from the start.
   *
   * @param factory creates the commands
   */
  static CommandLine withAllCommands(CommandLine.IFactory factory) {
    CommandLine commandLine = new CommandLine(new Staffetta(), factory);
    addCommands(commandLine, COMMANDS);
    return commandLine;
  }

  /** Help, suggestions and the completion script need all commands. */
  private static List<Class<?>> commandsFor(String... arguments) {
    if (List.of(arguments).equals(List.of("--version"))) {
      return List.of();
    }
    for (Class<?> command : COMMANDS) {
      if (arguments.length > 0
          && command != CompletionCommand.class
          && command.getAnnotation(Command.class).name().equals(arguments[0])) {
        return List.of(command);
      }
    }
    return COMMANDS;
  }

  private static void addCommands(CommandLine commandLine, List<Class<?>> commands) {
    commands.forEach(commandLine::addSubcommand);
    addHelpHint(commandLine);
    commandLine.registerConverter(int.class, Staffetta::parseInteger);
    commandLine.registerConverter(Integer.class, Staffetta::parseInteger);
    // The package's wrapper leaves the caller's directory, which its user may be unable to enter.
    Path caller = Path.of(System.getenv().getOrDefault("STAFFETTA_WORKING_DIRECTORY", ""));
    commandLine.registerConverter(Path.class, caller::resolve);
    commandLine.setExecutionExceptionHandler(Staffetta::handleFailure);
    commandLine.setParameterExceptionHandler(Staffetta::handleUsageError);
    commandLine.setExecutionStrategy(Staffetta::run);
  }

  /** Adds a --help hint to the footer of each command that has subcommands. */
  private static void addHelpHint(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (!spec.subcommands().isEmpty()) {
      List<String> footer = new ArrayList<>(List.of(spec.usageMessage().footer()));
      footer.add("Run '" + spec.qualifiedName() + " COMMAND --help' for details of a command.");
      spec.usageMessage().footer(footer.toArray(String[]::new));
      // A command with an alias is in the map twice.
      spec.subcommands().values().stream().distinct().forEach(Staffetta::addHelpHint);
    }
  }

  private static Integer parseInteger(String text) {
    try {
      return Integer.valueOf(text);
    } catch (NumberFormatException e) {
      throw new CommandLine.TypeConversionException("'" + text + "' is not a number");
    }
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing COMMAND");
  }

  private static int run(CommandLine.ParseResult parsed) {
    // Print help before output is escaped: it uses colours and contains no untrusted text.
    Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
    if (helpExitCode != null) {
      return helpExitCode;
    }
    EscapedOutput.install(parsed.commandSpec().commandLine());
    return new CommandLine.RunLast().execute(parsed);
  }

  private static int handleFailure(
      Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
    String line =
        failure instanceof CommandFailedException || failure instanceof NodeStartException
            ? failure.getMessage()
            : "unexpected failure in '" + command.getCommandName() + "': " + failure;
    command.getErr().println("staffetta: " + line);
    return ExitCodes.FAILURE;
  }

  private static int handleUsageError(ParameterException error, String[] arguments) {
    CommandLine command = error.getCommandLine();
    if (command.getCommand() instanceof StatusCommand && List.of(arguments).contains("--check")) {
      // To a monitor, the usual exit code would mean CRITICAL.
      return StatusCheck.unknown(command.getOut(), error.getMessage());
    }
    command
        .getErr()
        .println("staffetta: " + ControlCharacterEscaper.escapeLines(error.getMessage()));
    CommandLine.UnmatchedArgumentException.printSuggestions(error, command.getErr());
    command
        .getErr()
        .println("Try '" + command.getCommandSpec().qualifiedName() + " --help' for usage.");
    return ExitCodes.USAGE_ERROR;
  }

  /** The version in the jar's manifest. */
  static final class VersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Staffetta.class.getPackage().getImplementationVersion();
      return new String[] {"staffetta " + (version == null ? "(not packaged)" : version)};
    }
  }
}
