package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.cli.client.AccountsClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.node.ControlCharacterEscaper;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account junk}: explains why a message is classified as spam. */
@Command(
    name = "junk",
    description = {
      "Tells why a message of an account is taken for junk, or is not.",
      "What was found when it came in is told first, then what the account's reader has taught."
    })
final class JunkCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions access;

  @Parameters(paramLabel = "ADDRESS", description = "The account.")
  private String address;

  @Option(
      names = "--why",
      required = true,
      paramLabel = "MESSAGE-ID",
      description = "The message, as its field Message-ID names it.")
  private String messageId;

  @Option(names = "--json", description = "Writes JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AccountsClient.SpamExplanation reasons =
        access.client().accounts().explainSpam(address, messageId);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(reasons));
    } else {
      out.println(
          "in " + ControlCharacterEscaper.escape(reasons.folder()) + ": " + subject(reasons));
      print(out, "when it came in:", reasons.found());
      out.println(verdict(reasons));
      print(out, "for junk:", reasons.forJunk());
      print(out, "for good mail:", reasons.forGood());
    }
    out.flush();
    return Staffetta.DONE;
  }

  private static String subject(AccountsClient.SpamExplanation reasons) {
    return reasons.subject().isEmpty()
        ? "(no subject)"
        : ControlCharacterEscaper.escape(reasons.subject());
  }

  private static String verdict(AccountsClient.SpamExplanation reasons) {
    if (reasons.isOwn()) {
      return "no junk: the reader writes to its author, or it answers him";
    }
    return reasons.isJunk()
        ? "junk, by what the reader taught"
        : "not junk, by what the reader taught";
  }

  private static void print(PrintWriter out, String heading, List<String> lines) {
    if (!lines.isEmpty()) {
      out.println(heading);
      lines.forEach(line -> out.println("  " + ControlCharacterEscaper.escape(line)));
    }
  }
}
