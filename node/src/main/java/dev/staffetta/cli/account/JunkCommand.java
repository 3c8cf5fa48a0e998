package dev.staffetta.cli.account;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AccountsClient;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.node.ControlCharacterEscaper;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account spam}: explains why a message is classified as spam. */
@Command(
    name = "spam",
    aliases = "junk",
    description = {
      "Explain why a message was or was not classified as spam.",
      "Shows the results of the checks at delivery, then the message's score now and the signals"
          + " that make it up. That score leaves out the signals about the sender."
    })
final class JunkCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions api;

  @Parameters(paramLabel = "ADDRESS", description = "The account.")
  private String address;

  @Option(
      names = "--why",
      required = true,
      paramLabel = "MESSAGE-ID",
      description = "The Message-ID header of the message.")
  private String messageId;

  @Option(names = "--json", description = "Print JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AccountsClient.SpamExplanation explanation =
        api.client().accounts().explainSpam(address, messageId);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(explanation));
    } else {
      out.println(
          "in "
              + ControlCharacterEscaper.escape(explanation.folder())
              + ": "
              + subject(explanation));
      print(out, "at delivery:", explanation.found());
      out.println(verdict(explanation));
      printScore(out, explanation);
      print(out, "evidence of spam:", explanation.forJunk());
      print(out, "evidence of legitimate mail:", explanation.forGood());
    }
    out.flush();
    return ExitCodes.SUCCESS;
  }

  private static String subject(AccountsClient.SpamExplanation explanation) {
    return explanation.subject().isEmpty()
        ? "(no subject)"
        : ControlCharacterEscaper.escape(explanation.subject());
  }

  private static String verdict(AccountsClient.SpamExplanation explanation) {
    if (explanation.isOwn()) {
      return "not spam: the user writes to its author, or it is a reply to the user";
    }
    return (explanation.isJunk() ? "spam" : "not spam")
        + ", by its content and the training so far";
  }

  /** A node of an earlier release sends no score. */
  private static void printScore(PrintWriter out, AccountsClient.SpamExplanation explanation) {
    if (explanation.score().isPresent() && explanation.threshold().isPresent()) {
      out.println(
          String.format(
              Locale.ROOT,
              "score now: %.1f; Junk from %d",
              explanation.score().get(),
              explanation.threshold().get()));
    }
  }

  private static void print(PrintWriter out, String heading, List<String> lines) {
    if (!lines.isEmpty()) {
      out.println(heading);
      lines.forEach(line -> out.println("  " + ControlCharacterEscaper.escape(line)));
    }
  }
}
