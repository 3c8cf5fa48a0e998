package dev.staffetta.cli;

import dev.staffetta.config.Settings;
import dev.staffetta.setup.Invitation;
import dev.staffetta.setup.Joining;
import dev.staffetta.setup.NodeChoices;
import dev.staffetta.setup.SettingsFile;
import dev.staffetta.setup.SetupFailure;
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
      "Makes this machine a mail server: writes its settings, makes a domain with its first account"
          + " and its signing key, and prints the domain's DNS records.",
      "What it cannot know it asks, or takes from the options; without a terminal it takes what it"
          + " would propose. Typed again it goes on where it stopped, or makes one more domain.",
      "With --join this machine becomes a further node of a cluster; 'staffetta node invite' there"
          + " prints the line to type here."
    })
final class SetupCommand implements Callable<Integer> {
  private final Supplier<Optional<Questions.Terminal>> terminal;

  @Spec private CommandSpec spec;
  @Mixin private NewPassword password;
  @Mixin private MachineOptions machine;

  @Parameters(arity = "0..1", paramLabel = "DOMAIN", description = "Such as example.com.")
  private Optional<String> domain = Optional.empty();

  @Option(
      names = "--join",
      paramLabel = "INVITATION",
      description = "Joins the cluster that gave it.")
  private Optional<String> invitation = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The settings file to make. Default: ${DEFAULT-VALUE}.",
      defaultValue = "${env:STAFFETTA_CONFIG:-staffetta.conf}")
  private Path config = Path.of("staffetta.conf");

  @Option(
      names = "--account",
      paramLabel = "ADDRESS",
      description = "The domain's first account. Default: postmaster.")
  private Optional<String> account = Optional.empty();

  SetupCommand() {
    this(Questions::terminal);
  }

  /**
   * @param terminal who answers
   */
  SetupCommand(Supplier<Optional<Questions.Terminal>> terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws CommandFailure {
    if (domain.isEmpty() == invitation.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "say either DOMAIN, or --join with an invitation");
    }
    SettingsFile file = new SettingsFile(config);
    PrintWriter out = spec.commandLine().getOut();
    Questions questions = new Questions(terminal.get(), out);
    try (WordAtStop word =
        new WordAtStop(
            spec.commandLine().getErr(),
            "stopped; type the same again, and it goes on with what is there")) {
      if (invitation.isPresent()) {
        join(file, Invitation.parse(invitation.get()), questions, out);
      } else {
        found(file, TypedNames.domain(domain.get()), questions, out);
      }
      return Staffetta.DONE;
    } catch (SetupFailure | IllegalArgumentException e) {
      throw new CommandFailure(e.getMessage(), e);
    } catch (CommandFailure e) {
      throw e.isPassing()
          ? new CommandFailure(e.getMessage() + "; type the same again, and it goes on", e, true)
          : e;
    }
  }

  private void found(SettingsFile file, String name, Questions questions, PrintWriter out)
      throws CommandFailure, SetupFailure {
    Optional<String> first = account.map(typed -> FirstSteps.address(typed, name));
    Optional<String> secret = password.readIfGiven();
    file.requireUsable();
    Settings settings;
    if (file.isThere()) {
      settings = kept(file, out);
    } else {
      machine.requireOwn();
      machine.requireFit();
      NodeChoices choices = machine.founder(name, questions);
      if (first.isEmpty() && Files.notExists(choices.data())) {
        first = Optional.of(FirstSteps.askAccount(questions, name));
      }
      file.write(choices);
      out.println("Settings: " + file.path() + " (new)");
      settings = file.load();
    }
    new FirstSteps(settings, file, questions, out).take(name, first, secret);
  }

  /** Those that are there, which no option changes. */
  private Settings kept(SettingsFile file, PrintWriter out) throws SetupFailure {
    Settings settings = machine.kept(file).settings();
    out.println("Settings: " + file.path() + " (kept)");
    return settings;
  }

  private void join(SettingsFile file, Invitation invited, Questions questions, PrintWriter out)
      throws CommandFailure, SetupFailure {
    file.requireUsable();
    if (file.isThere()) {
      if (KeptSettings.isFounder(kept(file, out))) {
        throw new SetupFailure(
            ("this machine has a cluster of its own, by %s and the file beside it; to join another,"
                    + " move both away, and the data directory")
                .formatted(file.path()));
      }
    } else {
      machine.requireFit();
      Joining joining = new Joining(invited);
      NodeChoices joined = joining.join(machine.newcomer(joining.ownAddress()));
      file.write(machine.named(joined, questions));
      out.println("Settings: " + file.path() + " (new); this will be " + joined.name());
      file.load();
    }
    out.println();
    out.println("Start it; it joins and gets its share of the mail by itself:");
    out.println("  " + FirstSteps.start(file));
    out.println(
        "Then publish what 'staffetta domain records DOMAIN' prints anew. Settings of your own that"
            + " the other nodes have belong into "
            + file.path()
            + " too.");
    out.flush();
  }
}
