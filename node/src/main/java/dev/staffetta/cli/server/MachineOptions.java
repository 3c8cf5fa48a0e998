package dev.staffetta.cli.server;

import com.google.common.net.InetAddresses;
import com.typesafe.config.ConfigUtil;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.TerminalPrompter;
import dev.staffetta.config.DomainName;
import dev.staffetta.config.IpAddresses;
import dev.staffetta.config.Settings;
import dev.staffetta.setup.AcmeProviderChoice;
import dev.staffetta.setup.HostInspector;
import dev.staffetta.setup.NodeSetupOptions;
import dev.staffetta.setup.SettingsFile;
import dev.staffetta.setup.SetupException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The facts that {@code staffetta setup} needs about the machine, taken from options or by
 * prompting.
 */
public final class MachineOptions {
  /** What counts as an address where there is none to propose. */
  private static final String UNKNOWN = "unknown";

  /** Who types this makes do with certificates that programs warn of. */
  private static final String NO_ADDRESS = "none";

  private static final String HOST = "DNS name of this machine";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory. Default: $STAFFETTA_DATA if set, otherwise ./data.",
      defaultValue = "${env:STAFFETTA_DATA:-data}")
  private Path data = Path.of("data");

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description = "This machine's DNS name, such as node1.example.com.")
  private Optional<String> host = Optional.empty();

  @Option(
      names = "--client-host",
      paramLabel = "NAME",
      description = "Host name that mail clients connect to, such as mail.example.com.")
  private Optional<String> clientHost = Optional.empty();

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      split = ",",
      description =
          "Public IP addresses of this machine. Default: the public addresses of its"
              + " network interfaces.")
  private List<String> addresses = List.of();

  @Option(
      names = "--cluster-address",
      paramLabel = "ADDRESS",
      description =
          "Address or host name at which other nodes reach this machine. Default: one of"
              + " its addresses, preferably a private one.")
  private Optional<String> place = Optional.empty();

  @Option(
      names = "--port-offset",
      paramLabel = "N",
      defaultValue = "0",
      description = "Add N, such as 10000, to all ports, to run without privileges.")
  private int portOffset;

  @Option(
      names = "--certificates",
      paramLabel = "ADDRESS",
      description =
          "Obtain and renew certificates from Let's Encrypt, with ADDRESS as the contact"
              + " address. Using this option accepts its terms of service. Default: a locally issued"
              + " certificate, which mail clients warn about.")
  private Optional<String> certificates = Optional.empty();

  /** Fails with what no answer would mend: an option that is wrong, or a machine that cannot be. */
  void validate() throws SetupException {
    host.ifPresent(DomainInputValidator::host);
    clientHost.ifPresent(DomainInputValidator::host);
    addresses.forEach(MachineOptions::requireAddress);
    certificates.ifPresent(AcmeProviderChoice::letsEncrypt);
    NodeSetupOptions.validate(directory(), portOffset);
  }

  /** Fails where its data is not that of a cluster's first node. */
  void requireFounderData() throws SetupException {
    HostInspector.requireFounderData(directory());
  }

  private static void requireAddress(String typed) {
    try {
      IpAddresses.parse(typed);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--address " + e.getMessage(), e);
    }
  }

  /** Of all mail. */
  private Path directory() {
    return data.toAbsolutePath().normalize();
  }

  /** The first node of a cluster, with a domain. */
  public NodeSetupOptions founder(String domain, TerminalPrompter questions)
      throws CommandFailedException, SetupException {
    String hostName = host(questions, HostInspector.fullName().orElse("node1." + domain));
    String clients = chosen(clientHost, questions, "Host name for mail clients", "mail." + domain);
    List<String> known = addresses(questions);
    return choices("node1", place.orElseGet(HostInspector::likeliestAddress), authority(questions))
        .withPublicNames(hostName, clients, known);
  }

  /**
   * A node that is to get the rest of what it needs from others.
   *
   * @param seen the address that they see it under
   */
  NodeSetupOptions joiner(String seen) throws SetupException {
    return choices("node", place.orElse(seen), Optional.empty());
  }

  /** The same with what other servers know it by. */
  NodeSetupOptions withPublicNames(NodeSetupOptions joined, TerminalPrompter questions)
      throws CommandFailedException {
    String hostName =
        host(
            questions,
            HostInspector.fullName()
                .orElseGet(() -> DomainInputValidator.sibling(joined.clientHost(), joined.name())));
    return joined.withPublicNames(hostName, joined.clientHost(), addresses(questions));
  }

  private NodeSetupOptions choices(
      String node, String reached, Optional<AcmeProviderChoice> authority) throws SetupException {
    return new NodeSetupOptions(
        node,
        directory(),
        "",
        "",
        List.of(),
        reached,
        !HostInspector.isLocal(reached),
        portOffset,
        List.of(),
        authority);
  }

  private String host(TerminalPrompter questions, String proposal) throws CommandFailedException {
    return chosen(host, questions, HOST, proposal);
  }

  private static String chosen(
      Optional<String> given, TerminalPrompter questions, String question, String proposal)
      throws CommandFailedException {
    return given.isPresent()
        ? DomainInputValidator.host(given.get())
        : questions.ask(question, proposal, DomainInputValidator::host);
  }

  /** Behind address translation a machine cannot know them. */
  private List<String> addresses(TerminalPrompter questions) throws CommandFailedException {
    if (!addresses.isEmpty() || HostInspector.hasPublicAddress()) {
      return addresses;
    }
    String known =
        questions.ask(
            "Public IP address of this machine",
            UNKNOWN,
            typed ->
                typed.equalsIgnoreCase(UNKNOWN)
                    ? UNKNOWN
                    : InetAddresses.toAddrString(IpAddresses.parse(typed)));
    return known.equals(UNKNOWN) ? List.of() : List.of(known);
  }

  /** None could look at other ports than the well-known ones. */
  private Optional<AcmeProviderChoice> authority(TerminalPrompter questions)
      throws CommandFailedException {
    if (certificates.isPresent() || portOffset > 0) {
      return certificates.map(AcmeProviderChoice::letsEncrypt);
    }
    String contact =
        questions.ask(
            "Your email address for Let's Encrypt certificates (entering one accepts its terms)",
            NO_ADDRESS,
            typed ->
                typed.toLowerCase(Locale.ROOT).equals(NO_ADDRESS)
                    ? NO_ADDRESS
                    : AcmeProviderChoice.letsEncrypt(typed).contact());
    return Optional.of(contact)
        .filter(given -> !given.equals(NO_ADDRESS))
        .map(AcmeProviderChoice::letsEncrypt);
  }

  /** Settings that are there, which no option changes. */
  ExistingSettings existingSettings(SettingsFile file) throws SetupException {
    ExistingSettings kept = new ExistingSettings(file);
    Settings there = kept.settings();
    return kept.requireFixed(
            "--data",
            typed("--data", directory()),
            there.node().dataDirectory().toAbsolutePath().normalize().toString())
        .requireFixed("--cluster-address", place, there.cluster().actors().host())
        .requireFixed(
            "--port-offset",
            typed("--port-offset", portOffset),
            Integer.toString(there.admin().port() - NodeSetupOptions.ADMIN_PORT))
        .require(
            "--host",
            "node.host-name",
            host.map(DomainInputValidator::host).map(ConfigUtil::quoteString),
            ConfigUtil.quoteString(there.node().hostName().map(DomainName::normalize).orElse("")))
        .require(
            "--client-host",
            "domains.client-host",
            clientHost.map(DomainInputValidator::host).map(ConfigUtil::quoteString),
            ConfigUtil.quoteString(there.domains().clientHost().orElse("")))
        .require(
            "--address",
            "domains.addresses",
            Optional.of(addresses)
                .filter(given -> !given.isEmpty())
                .map(given -> list(given.stream().map(IpAddresses::parse))),
            list(there.domains().addresses().stream()))
        .require(
            "--certificates",
            "tls.acme",
            certificates.map(AcmeProviderChoice::letsEncrypt).map(AcmeProviderChoice::text),
            there
                .acme()
                .directory()
                .map(
                    url ->
                        new AcmeProviderChoice(url.toString(), there.acme().contact().orElse("")))
                .map(AcmeProviderChoice::text)
                .orElse(""));
  }

  /** What was typed, and not what counts without it. */
  private Optional<String> typed(String option, Object value) {
    return command.commandLine().getParseResult().hasMatchedOption(option)
        ? Optional.of(value.toString())
        : Optional.empty();
  }

  private static String list(Stream<InetAddress> addresses) {
    return addresses
        .map(address -> ConfigUtil.quoteString(InetAddresses.toAddrString(address)))
        .sorted()
        .collect(Collectors.joining(", ", "[", "]"));
  }
}
