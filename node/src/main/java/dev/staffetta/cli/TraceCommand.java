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
      "Trace an outbound message.",
      "Shows who submitted it, its queues, each delivery attempt with the server's"
          + " response, and the outcome. History is kept for 'relay.schedule.trace-days'."
    })
final class TraceCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions access;

  @Parameters(
      paramLabel = "MESSAGE-ID",
      description =
          "A Message-ID header, with or without angle brackets, or an ID from the log or"
              + " 'queue list'.")
  private String message = "";

  @Option(names = "--json", description = "Print JSON.")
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
          "no record of "
              + message
              + " in outbound mail; "
              + (page.silent() == 0
                  ? "it may be too old"
                  : "but some queues did not respond: " + page.silent()));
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
