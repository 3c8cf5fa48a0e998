package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.QueueMessage;
import dev.staffetta.cli.client.CommandFailedException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta trace}: shows what happened to an outbound message. */
@Command(
    name = "trace",
    description = {
      "Tells the way of a message to other servers: who submitted it, its queues, each attempt with"
          + " the server's answer, and how it ended.",
      "It is remembered for 'relay.schedule.trace-days'."
    })
final class TraceCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions access;

  @Parameters(
      paramLabel = "MESSAGE-ID",
      description =
          "Of the header, with angle brackets or without; or an id of the log or of 'queue list'.")
  private String message = "";

  @Option(names = "--json", description = "Writes JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    QueueMessage.Page page = access.client().queue().trace(message);
    List<QueueMessage> found = page.messages();
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(found));
      out.flush();
    }
    if (found.isEmpty()) {
      throw new CommandFailedException(
          "nothing is known of "
              + message
              + " on its way to other servers; "
              + (page.silent() == 0
                  ? "it may be too old"
                  : "but queues did not answer: " + page.silent()));
    }
    if (!isJson) {
      for (int i = 0; i < found.size(); i++) {
        if (i > 0) {
          out.println();
        }
        QueueFormatter.print(out, found.get(i));
      }
      out.flush();
    }
    QueueFormatter.printUnavailableQueues(spec.commandLine().getErr(), page.silent());
    return Staffetta.DONE;
  }
}
