package dev.staffetta.cli.server;

import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.domain.DomainRecordsCommand;
import dev.staffetta.cli.local.NodeProcess;
import dev.staffetta.cli.terminal.TerminalPrompter;
import dev.staffetta.cluster.FoundingPolicy;
import dev.staffetta.config.ListenerService;
import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.Settings;
import dev.staffetta.model.AccountId;
import dev.staffetta.node.Node;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.setup.SettingsFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Creates a domain, its first account and its DKIM key, each only if missing, and shows its DNS
 * records. If no node is running, starts a temporary one that accepts no clients.
 */
final class DomainProvisioner {
  private final Settings settings;
  private final SettingsFile file;
  private final TerminalPrompter questions;
  private final PrintWriter out;

  DomainProvisioner(
      Settings settings, SettingsFile file, TerminalPrompter questions, PrintWriter out) {
    this.settings = settings;
    this.file = file;
    this.questions = questions;
    this.out = out;
  }

  /** The command that starts the node of a settings file. */
  static String startCommand(SettingsFile file) {
    return Optional.ofNullable(System.getenv("STAFFETTA_START"))
        .filter(command -> !command.isBlank())
        .orElseGet(() -> launcher() + " serve --config " + file.path());
  }

  /** As this command could be typed here: what was only unpacked is in no PATH. */
  private static String launcher() {
    Path here = Path.of("").toAbsolutePath();
    return Optional.ofNullable(System.getProperty(NodeProcess.LAUNCHER))
        .filter(script -> System.getenv("STAFFETTA_START") == null)
        .map(Path::of)
        .map(script -> script.startsWith(here) ? here.relativize(script) : script)
        .map(Path::toString)
        .orElse("staffetta");
  }

  /** A command that finds the node from here. */
  private String command(String words) {
    Path found =
        Path.of(Optional.ofNullable(System.getenv("STAFFETTA_DATA")).orElse("data"))
            .toAbsolutePath()
            .normalize();
    Path data = settings.node().dataDirectory().toAbsolutePath().normalize();
    return "  " + launcher() + " " + words + (data.equals(found) ? "" : " --data " + data);
  }

  /**
   * Takes them.
   *
   * @param account as {@link #address} has it; empty: asked for, where the domain has none
   * @param password empty: a random one is made and printed
   */
  void provision(String domain, Optional<String> account, Optional<String> password)
      throws CommandFailedException {
    Path data = settings.node().dataDirectory();
    Optional<AdminClient> running = AdminApiOptions.running(data);
    if (running.isPresent()) {
      make(running.get(), domain, account, password);
    } else {
      Node node = begin();
      try {
        make(new AdminClient(node.adminUrl(), node.token()), domain, account, password);
      } finally {
        node.stop();
      }
      out.println("Start the node:");
      out.println("  " + startCommand(file));
    }
    out.println("Webmail (the second URL works before DNS is set up):");
    out.println(
        "  "
            + page(settings.domains().clientHost().orElse(domain))
            + "  "
            + page(settings.cluster().actors().host()));
    out.println("After publishing the records, check them with:");
    out.println(command("domain check " + domain));
    out.println("To add another machine, run this here while the node is running:");
    out.println(command("node invite"));
    out.flush();
  }

  private String page(String host) {
    int port = settings.listeners().services().get(ListenerService.WEB).port();
    return "https://" + new NodeAddress(host, port).toString().replaceFirst(":443$", "") + "/";
  }

  private Node begin() throws CommandFailedException {
    if (!ExistingSettings.isFounder(settings)) {
      throw new CommandFailedException(
          "this node belongs to a cluster and is not running; start it and run this command"
              + " again: "
              + startCommand(file));
    }
    Optional<String> prohibition = new FoundingPolicy(settings).prohibition();
    if (prohibition.isPresent() && !Node.hasData(settings)) {
      throw new CommandFailedException(prohibition.get());
    }
    try {
      return Node.startWithoutListeners(settings);
    } catch (NodeStartException e) {
      throw new CommandFailedException(e.getMessage(), e);
    }
  }

  private void make(
      AdminClient admin, String domain, Optional<String> account, Optional<String> password)
      throws CommandFailedException {
    boolean isNew = !admin.domains().exists(domain);
    if (isNew) {
      admin.domains().add(domain);
    }
    out.println("Domain:   " + domain + (isNew ? " (new)" : " (kept)"));
    List<String> accounts = admin.accounts().names(Optional.of(domain));
    if (accounts.isEmpty() || account.filter(one -> !accounts.contains(one)).isPresent()) {
      String address = account.isPresent() ? account.get() : askAccount(questions, domain);
      String secret = password.orElseGet(DemoAccounts::password);
      admin.accounts().add(address, secret);
      out.println(
          "Account:  "
              + address
              + (password.isPresent()
                  ? " (new)"
                  : " (new), with this password, which is shown only once: " + secret));
    } else {
      String address = account.orElse(accounts.get(0));
      out.println(
          "Account:  %s (kept); change its password with 'staffetta account passwd %s'"
              .formatted(address, address));
    }
    if (admin.domains().dkimKeys(domain).isEmpty()) {
      admin.domains().addDkimKey(domain, Optional.empty(), "rsa");
    }
    out.println();
    out.println("; DNS records to publish for " + domain + ":");
    DomainRecordsCommand.print(admin.domains().records(domain), out);
    out.println();
  }

  /** Who is to have a domain's first account. */
  static String askAccount(TerminalPrompter questions, String domain)
      throws CommandFailedException {
    return questions.ask("First account", "postmaster", typed -> address(typed, domain));
  }

  /** An account's address; where only a name is typed, that is what stands before the @. */
  static String address(String typed, String domain) {
    AccountId account =
        AddressValidator.account(typed.contains("@") ? typed : typed.strip() + "@" + domain);
    if (!account.domain().equals(domain)) {
      throw new IllegalArgumentException("'" + typed + "' is not an address of " + domain);
    }
    return account.address();
  }
}
