package dev.staffetta.cli;

import dev.staffetta.admin.AccountImporter;
import dev.staffetta.cli.client.AccountImportUploader;
import dev.staffetta.cli.client.AccountsClient;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account}: manages accounts. */
@Command(
    name = "account",
    description = "Accounts: people who have mailboxes here and can log in.",
    subcommands = {
      ForwardCommand.class,
      AccountAppPasswordCommand.class,
      JunkCommand.class,
      SieveScriptCommand.class
    },
    synopsisSubcommandLabel = "COMMAND")
final class AccountCommands implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(
      name = "add",
      description = "Makes an account with its mailboxes. Asks for the password.")
  void add(
      @Mixin AdminApiOptions access,
      @Mixin PasswordInput password,
      @Parameters(paramLabel = "ADDRESS", description = "Such as alice@example.com.")
          String address)
      throws CommandFailedException {
    AdminClient client = access.client();
    client.accounts().add(address, password.read(address));
  }

  @Command(name = "list", description = "Lists the accounts, one a line.")
  void list(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "DOMAIN", arity = "0..1", description = "Only those of this domain.")
          Optional<String> domain)
      throws CommandFailedException {
    access.client().accounts().names(domain).forEach(spec.commandLine().getOut()::println);
  }

  @Command(
      name = "passwd",
      description = {
        "Sets an account's password. Asks for it.",
        "Who is logged in by the one before is not any more."
      })
  void passwd(
      @Mixin AdminApiOptions access,
      @Mixin PasswordInput password,
      @Option(
              names = "--remove-app-passwords",
              description = "Removes the account's app passwords too; without this they go on.")
          boolean removesAppPasswords,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    AdminClient client = access.client();
    client.accounts().setPassword(address, password.read(address));
    if (removesAppPasswords) {
      client.accounts().removeAppPasswords(address);
    }
  }

  @Command(
      name = "two-factor",
      description = {
        "Tells whether pages ask an account's owner for codes of a device beside the password.",
        "Who has lost the device and the recovery codes gets in again after --off."
      })
  void twoFactor(
      @Mixin AdminApiOptions access,
      @Option(names = "--off", description = "The password is enough again.") boolean isOff,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    AdminClient client = access.client();
    if (isOff) {
      client.accounts().disableTwoFactorAuth(address);
    }
    spec.commandLine()
        .getOut()
        .println(
            address
                + ": two factors are "
                + (client.accounts().hasTwoFactorAuth(address) ? "on" : "off"));
  }

  @Command(
      name = "quota",
      description = {
        "Tells how much mail an account has and may have, after setting that if a SIZE is given.",
        "A full account gets no mail and can save none; senders are asked to try again later."
      })
  void quota(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(
              paramLabel = "SIZE",
              arity = "0..1",
              description = "Such as 5GiB; 'unlimited'; or 'usual', for what the settings say.")
          Optional<String> size)
      throws CommandFailedException {
    AdminClient client = access.client();
    if (size.isPresent()) {
      client
          .accounts()
          .setQuota(
              address,
              size.get().equalsIgnoreCase("usual")
                  ? Optional.empty()
                  : Optional.of(octets(size.get())));
    }
    AccountsClient.Quota quota = client.accounts().quota(address);
    String used = QuantityFormat.bytes(quota.used());
    spec.commandLine()
        .getOut()
        .println(
            quota.limit() == 0
                ? used + ", no limit"
                : "%s of %s, %d %%"
                    .formatted(
                        used,
                        QuantityFormat.bytes(quota.limit()),
                        100 * quota.used() / quota.limit()));
  }

  private long octets(String size) {
    return QuantityFormat.parseBytes(size)
        .orElseThrow(
            () ->
                new ParameterException(
                    spec.commandLine(),
                    "'" + size + "' is no size; write it as 5GiB or 500MB, or 'unlimited'"));
  }

  @Command(name = "last-login", description = "Tells on which day an account was used last.")
  void lastLogin(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    AccountsClient.LastLogin last = access.client().accounts().lastLogin(address);
    spec.commandLine()
        .getOut()
        .println(
            last.day().isEmpty()
                ? address + ": no login is known"
                : "%s: %s, by %s"
                    .formatted(
                        address,
                        last.day().get(),
                        last.protocol().orElse("").toUpperCase(Locale.ROOT)));
  }

  @Command(name = "remove", description = "Removes an account with all its mail.")
  void remove(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    access.client().accounts().remove(address);
  }

  @Command(
      name = "import",
      description = {
        "Makes the accounts of a CSV file with lines 'address,password'.",
        "Semicolons and tabs do as well, and a heading may name the columns. A field with a comma"
            + " is put in double quotes, and one that begins or ends with a space. Who has an"
            + " account already keeps it, and its password.",
        "A password may be a hash as other servers export it: what begins with $y$, $6$, $5$, $2a$,"
            + " $2b$, $2y$, $7$, $1$, $apr1$ or $argon2, or has its scheme before it: {ARGON2ID},"
            + " {BLF-CRYPT}, {CRYPT}, {SHA512-CRYPT}, {SHA256-CRYPT}, {MD5-CRYPT}, {PBKDF2},"
            + " {SSHA512}, {SSHA256}, {SSHA}, {SHA512}, {SHA256}, {SHA}, {SMD5}, {PLAIN-MD5}."
            + " {PLAIN} before a password says that it is none.",
        "Passwords are hashed quickly first, and with Argon2id in the background, soon after.",
        "A line that fails is told and costs only itself; the exit code is 1 then."
      })
  void importCsv(
      @Mixin AdminApiOptions access,
      @Option(names = "--make-domains", description = "Makes the domains that are missing.")
          boolean makesDomains,
      @Option(
              names = "--encoding",
              paramLabel = "NAME",
              description =
                  "What the file is in, such as windows-1252. Without it: UTF-8, or UTF-16 where it"
                      + " shows.")
          Optional<Charset> encoding,
      @Parameters(paramLabel = "FILE.csv", description = "The file.") Path file)
      throws CommandFailedException {
    AccountImportUploader requests = new AccountImportUploader(access.client(), makesDomains);
    long began = System.nanoTime();
    try (BufferedReader csv = ImportFileReader.open(file, encoding)) {
      requests.send(csv, failure -> tell(file, failure));
    } catch (IOException e) {
      throw new CommandFailedException("cannot read " + file + ": " + e, e);
    }
    if (requests.added() + requests.present() + requests.failed() == 0) {
      throw new CommandFailedException(
          file + " has no account in it; a line is 'address,password'");
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        String.format(
            Locale.ROOT,
            "%s added in %.1f s, %.0f a second",
            QuantityFormat.count(requests.added(), "account"),
            seconds,
            requests.added() / seconds));
    if (requests.present() > 0) {
      out.println(
          QuantityFormat.count(requests.present(), "account") + " there before, left as they are");
    }
    if (requests.failed() > 0) {
      throw new CommandFailedException(
          "%s of %s failed; correct what is named above, and import it again"
              .formatted(QuantityFormat.count(requests.failed(), "line"), file));
    }
  }

  private void tell(Path file, AccountImporter.Failure failure) {
    String address = failure.address().isEmpty() ? "" : failure.address() + ": ";
    spec.commandLine()
        .getErr()
        .println(file + ":" + failure.line() + ": " + address + failure.error());
  }
}
