package dev.staffetta.cli.server;

import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.InterruptMessageHook;
import dev.staffetta.cli.terminal.PasswordInput;
import dev.staffetta.cli.terminal.TerminalPrompter;
import dev.staffetta.config.Settings;
import dev.staffetta.setup.Invitation;
import dev.staffetta.setup.InvitationClient;
import dev.staffetta.setup.NodeSetupOptions;
import dev.staffetta.setup.SettingsFile;
import dev.staffetta.setup.SetupException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code staffetta setup}: sets up a node and a domain on a new machine, and shows the DNS records.
 */
@Command(
    name = "setup",
    description = {
      "Set up this machine as a mail server.",
      "Writes the configuration file, creates a domain with its first account and DKIM"
          + " key, and prints the domain's DNS records.",
      "Prompts for values that are not given as options; without a terminal it uses the"
          + " defaults. Run it again to resume an interrupted setup or to add another domain.",
      "With --join, adds this machine to an existing cluster. Run 'staffetta node"
          + " invite' on that cluster to get the command."
    })
public final class SetupCommand implements Callable<Integer> {
  private final Supplier<Optional<TerminalPrompter.Terminal>> terminal;

  @Spec private CommandSpec spec;
  @Mixin private PasswordInput password;
  @Mixin private MachineOptions machine;

  @Parameters(
      arity = "0..1",
      paramLabel = "DOMAIN",
      description = "The mail domain, such as example.com.")
  private Optional<String> domain = Optional.empty();

  @Option(
      names = "--join",
      paramLabel = "INVITATION",
      description = "Join the cluster that issued this invitation.")
  private Optional<String> invitation = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The configuration file to create. Default: $STAFFETTA_CONFIG if set, otherwise"
              + " ./staffetta.conf.",
      defaultValue = "${env:STAFFETTA_CONFIG:-staffetta.conf}")
  private Path config = Path.of("staffetta.conf");

  @Option(
      names = "--account",
      paramLabel = "ADDRESS",
      description = "The domain's first account. Default: postmaster.")
  private Optional<String> account = Optional.empty();

  SetupCommand() {
    this(TerminalPrompter::terminal);
  }

  /**
   * @param terminal who answers
   */
  public SetupCommand(Supplier<Optional<TerminalPrompter.Terminal>> terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws CommandFailedException {
    if (domain.isEmpty() == invitation.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "specify either DOMAIN or --join with an invitation");
    }
    SettingsFile file = new SettingsFile(config);
    PrintWriter out = spec.commandLine().getOut();
    TerminalPrompter questions = new TerminalPrompter(terminal.get(), out);
    try (InterruptMessageHook word =
        new InterruptMessageHook(
            spec.commandLine().getErr(), "interrupted; run the command again to resume")) {
      if (invitation.isPresent()) {
        join(file, Invitation.parse(invitation.get()), questions, out);
      } else {
        found(file, DomainInputValidator.domain(domain.get()), questions, out);
      }
      return ExitCodes.SUCCESS;
    } catch (SetupException | IllegalArgumentException e) {
      throw new CommandFailedException(e.getMessage(), e);
    } catch (CommandFailedException e) {
      throw e.isTransient()
          ? new CommandFailedException(
              e.getMessage() + "; run the command again to resume", e, true)
          : e;
    }
  }

  private void found(SettingsFile file, String name, TerminalPrompter questions, PrintWriter out)
      throws CommandFailedException, SetupException {
    Optional<String> first = account.map(typed -> DomainProvisioner.address(typed, name));
    Optional<String> secret = password.readIfGiven();
    file.requireUsable();
    Settings settings;
    if (file.exists()) {
      settings = kept(file, out);
    } else {
      machine.requireFounderData();
      machine.validate();
      NodeSetupOptions choices = machine.founder(name, questions);
      if (first.isEmpty() && Files.notExists(choices.data())) {
        first = Optional.of(DomainProvisioner.askAccount(questions, name));
      }
      file.write(choices);
      out.println("Settings: " + file.path() + " (new)");
      settings = file.load();
    }
    new DomainProvisioner(settings, file, questions, out).provision(name, first, secret);
  }

  /** Those that are there, which no option changes. */
  private Settings kept(SettingsFile file, PrintWriter out) throws SetupException {
    Settings settings = machine.existingSettings(file).settings();
    out.println("Settings: " + file.path() + " (kept)");
    return settings;
  }

  private void join(
      SettingsFile file, Invitation invited, TerminalPrompter questions, PrintWriter out)
      throws CommandFailedException, SetupException {
    file.requireUsable();
    if (file.exists()) {
      if (ExistingSettings.isFounder(kept(file, out))) {
        throw new SetupException(
            ("this machine already has its own cluster, configured in %s and the file next to"
                    + " it; to join another, move both files and the data directory away")
                .formatted(file.path()));
      }
    } else {
      machine.validate();
      InvitationClient joining = new InvitationClient(invited);
      NodeSetupOptions joined = joining.join(machine.joiner(joining.ownAddress()));
      file.write(machine.withPublicNames(joined, questions));
      out.println("Settings: " + file.path() + " (new); this node will be " + joined.name());
      file.load();
    }
    out.println();
    out.println(
        "Start the node; it joins the cluster and receives its share of the mail automatically:");
    out.println("  " + DomainProvisioner.startCommand(file));
    out.println(
        "Then publish the updated records from 'staffetta domain records DOMAIN'. Copy"
            + " any custom settings of the other nodes to "
            + file.path()
            + " as well.");
    out.flush();
  }
}
