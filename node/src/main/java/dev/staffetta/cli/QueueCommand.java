package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.QueueMessage;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.QueueAdmin.Change;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta queue}: manages the outbound queue. */
@Command(
    name = "queue",
    description = "Mail that waits for other servers.",
    synopsisSubcommandLabel = "COMMAND")
final class QueueCommand implements Runnable {
  private static final String DEFAULT_LIMIT = "1000";

  @Spec private CommandSpec spec;

  /** One message, all of a domain, or all that an account submitted. */
  static final class MessageSelector {
    @Parameters(index = "0", paramLabel = "ID", description = "A message, as 'queue list' has it.")
    private Optional<String> id = Optional.empty();

    @Option(
        names = "--domain",
        paramLabel = "D",
        description = "All messages that wait for this destination.")
    private Optional<String> domain = Optional.empty();

    @Option(
        names = "--submitter",
        paramLabel = "ADDRESS",
        description = "All messages that this account submitted, whatever sender they name.")
    private Optional<String> submitter = Optional.empty();
  }

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "list", description = "Lists the messages that wait, in no particular order.")
  void list(
      @Mixin AdminApiOptions access,
      @Option(
              names = "--domain",
              paramLabel = "D",
              description = "Only those that wait for this destination.")
          Optional<String> domain,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = DEFAULT_LIMIT,
              description = "How many at most. Default: ${DEFAULT-VALUE}.")
          int limit,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson)
      throws CommandFailedException {
    if (limit < 1) {
      throw new ParameterException(spec.commandLine(), "--limit must be at least 1, not " + limit);
    }
    PrintWriter out = spec.commandLine().getOut();
    QueueListPrinter listing = new QueueListPrinter(access.client(), domain, limit, out);
    if (isJson) {
      listing.printJson();
    } else {
      listing.printTable();
    }
    out.flush();
  }

  @Command(
      name = "show",
      description =
          "Shows a message: its envelope, how far it has come, the answers of other servers."
              + " Also one that has left the queue, as long as it is remembered.")
  void show(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ID", description = "The message, as 'queue list' has it.")
          String id,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson)
      throws CommandFailedException {
    QueueMessage message = access.client().queue().message(id);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(message));
    } else {
      QueueFormatter.print(out, message);
    }
    out.flush();
  }

  @Command(
      name = "retry",
      description =
          "Tries messages now: one, a domain's, an account's, or, with none of these, all. Those"
              + " that are held stay.")
  void retry(@Mixin AdminApiOptions access, @ArgGroup MessageSelector given)
      throws CommandFailedException {
    // Picocli leaves a group out that nothing of was given.
    MessageSelector which = Optional.ofNullable(given).orElseGet(MessageSelector::new);
    change(access, Change.RETRY, which, "due now");
  }

  @Command(name = "hold", description = "Keeps messages until they are released.")
  void hold(@Mixin AdminApiOptions access, @ArgGroup(multiplicity = "1") MessageSelector which)
      throws CommandFailedException {
    change(access, Change.HOLD, which, "held");
  }

  @Command(name = "release", description = "Lets messages go that were held.")
  void release(@Mixin AdminApiOptions access, @ArgGroup(multiplicity = "1") MessageSelector which)
      throws CommandFailedException {
    change(access, Change.RELEASE, which, "released");
  }

  @Command(
      name = "cancel",
      description = "Takes messages out of the queue. Their senders hear of it only by --bounce.")
  void cancel(
      @Mixin AdminApiOptions access,
      @ArgGroup(multiplicity = "1") MessageSelector which,
      @Option(names = "--bounce", description = "Sends a report of failure to the sender.")
          boolean isBounced,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson)
      throws CommandFailedException {
    QueueAdmin.Changed changed = changed(access, isBounced ? Change.BOUNCE : Change.CANCEL, which);
    if (isJson) {
      spec.commandLine().getOut().println(AdminJson.write(changed));
      spec.commandLine().getOut().flush();
    } else {
      print(changed, isBounced ? "cancelled and bounced" : "cancelled");
    }
  }

  @Command(name = "flush", description = "Tries all messages now that are not held.")
  void flush(@Mixin AdminApiOptions access) throws CommandFailedException {
    change(access, Change.RETRY, new MessageSelector(), "due now");
  }

  private void change(AdminApiOptions access, Change change, MessageSelector which, String result)
      throws CommandFailedException {
    print(changed(access, change, which), result);
  }

  private static QueueAdmin.Changed changed(
      AdminApiOptions access, Change change, MessageSelector which) throws CommandFailedException {
    if (which.id.isEmpty()) {
      return access.client().queue().changeAll(change, which.domain, which.submitter);
    }
    QueueAdmin.Changed changed = access.client().queue().change(change, which.id.get());
    if (changed.busy() > 0) {
      throw new CommandFailedException(
          which.id.get() + " is being sent just now; see what becomes of it with 'queue show'");
    }
    return changed;
  }

  private void print(QueueAdmin.Changed changed, String result) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        QuantityFormat.count(changed.changed(), "message")
            + " "
            + result
            + (changed.busy() == 0
                ? ""
                : "; " + changed.busy() + " left alone that are being sent just now"));
    QueueFormatter.printUnavailableQueues(out, changed.silent());
    out.flush();
  }
}
