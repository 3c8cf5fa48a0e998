package dev.staffetta.cli;

import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.migrate.ImportList.Column;
import dev.staffetta.cli.migrate.ImportList.Row;
import dev.staffetta.migrate.source.MailSource;
import dev.staffetta.migrate.source.MaildirSource;
import dev.staffetta.migrate.source.MboxQuoting;
import dev.staffetta.migrate.source.MboxSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code staffetta import maildir} and {@code staffetta import mbox}. */
abstract class ImportFilesCommand implements Callable<Integer> {
  private static final Pattern VARIABLE = Pattern.compile("%[udn]");

  @Mixin private AdminApiOptions api = new AdminApiOptions();
  @Mixin private ImportRunner runner = new ImportRunner();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ADDRESS",
      description = "Account that gets the mail.")
  private Optional<String> address = Optional.empty();

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PATH",
      description = "The mail, on this machine.")
  private Optional<String> path = Optional.empty();

  @Option(
      names = "--path",
      paramLabel = "TEMPLATE",
      description =
          "With --csv: each account's path, in which %%u is the address, %%n its local part and %%d its domain. Default: the column 'path', or the second.")
  private Optional<String> template = Optional.empty();

  abstract MailSource source(Path source, Consumer<String> notices);

  @Override
  public Integer call() throws CommandFailedException, InterruptedException {
    if (address.isPresent() && path.isEmpty() && template.isEmpty()) {
      throw runner.usage("missing PATH");
    }
    List<Row> rows = runner.rows(address, List.of(Column.ADDRESS, Column.PATH));
    return runner.run(
        api, rows, this instanceof Maildir, (row, notices) -> source(pathOf(row), notices));
  }

  private Path pathOf(Row row) throws CommandFailedException {
    if (path.isPresent() || template.isEmpty()) {
      return Path.of(
          path.or(() -> row.get(Column.PATH))
              .orElseThrow(
                  () -> new CommandFailedException("its row has no path; add one, or use --path")));
    }
    String user = row.address();
    int at = user.lastIndexOf('@');
    if (at < 1 || user.contains("/") || user.startsWith(".") || user.startsWith(".", at + 1)) {
      throw new CommandFailedException(
          "this address cannot be part of a path; give its path in the CSV file");
    }
    Map<String, String> values =
        Map.of("%u", user, "%n", user.substring(0, at), "%d", user.substring(at + 1));
    return Path.of(
        VARIABLE
            .matcher(template.get())
            .replaceAll(variable -> Matcher.quoteReplacement(values.get(variable.group()))));
  }

  @Command(
      name = "maildir",
      description =
          "Import a Maildir and its folders, with the UIDs and keywords of Dovecot's files.")
  static final class Maildir extends ImportFilesCommand {
    @Override
    MailSource source(Path source, Consumer<String> notices) {
      return new MaildirSource(source, notices);
    }
  }

  @Command(name = "mbox", description = "Import an mbox file, or a directory of them.")
  static final class Mbox extends ImportFilesCommand {
    @Option(
        names = "--quoting",
        paramLabel = "KIND",
        description =
            "How 'From ' lines in bodies are quoted: mboxrd, mboxo or none. Default: mboxrd.")
    private MboxQuoting quoting = MboxQuoting.MBOXRD;

    @Override
    MailSource source(Path source, Consumer<String> notices) {
      return new MboxSource(source, quoting, notices);
    }
  }
}
