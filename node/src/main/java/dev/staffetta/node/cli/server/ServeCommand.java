package dev.staffetta.node.cli.server;

import dev.staffetta.config.InvalidSettingsException;
import dev.staffetta.config.NodeSettings;
import dev.staffetta.config.Settings;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.core.memory.HeapTrimmer;
import dev.staffetta.core.memory.MemoryBudget;
import dev.staffetta.net.listen.Listeners;
import dev.staffetta.node.JsonLogEncoder;
import dev.staffetta.node.Node;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.node.cli.client.AdminClient;
import dev.staffetta.node.cli.client.CommandFailedException;
import dev.staffetta.node.cli.terminal.CommandSupport;
import dev.staffetta.node.cli.terminal.ExitCodes;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code staffetta serve}: runs a node in this process. */
@Command(
    name = "serve",
    description = {
      "Run one node in the foreground until Ctrl-C or SIGTERM.",
      "Without --config, runs a standalone server with data in ./data and the ports of"
          + " node 1 of 'staffetta cluster' (10025 and up). If ./data is empty, creates the"
          + " domain example.com with the accounts alice and bob and prints their passwords."
    })
public final class ServeCommand extends CommandSupport implements Callable<Integer> {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration file in HOCON. Set only what you change; conf/reference.conf"
              + " documents every key and its default.")
  private Optional<Path> file = Optional.empty();

  /**
   * Used by 'staffetta cluster', which holds the other end of standard input; a node must not
   * outlive it.
   */
  @Option(names = "--stop-at-end-of-input", hidden = true)
  private boolean stopsAtEndOfInput;

  @Override
  public Integer call() throws Exception {
    Settings settings = settings(file);
    if (settings.node().logFormat() == NodeSettings.LogFormat.JSON) {
      JsonLogEncoder.install(settings.node().name());
    }
    if (file.isEmpty()) {
      ExistingSettings.warnIfIgnored(settings.node().dataDirectory(), err());
    }
    if (file.isEmpty() && !Files.exists(settings.node().directory())) {
      // Must precede the node's start, which creates the demo domain before it opens a port.
      DemoAccounts.markPending(settings.node().dataDirectory());
    }
    MemoryBudget.node().followLiveHeap();
    HeapTrimmer.start(Duration.ofSeconds(30));
    Node node = Node.begin(settings);
    return new GracefulShutdown().run(() -> run(node, settings), node::stop);
  }

  private int run(Node node, Settings settings) throws NodeStartException {
    if (stopsAtEndOfInput) {
      Thread.ofPlatform().daemon().name("end-of-input").start(() -> stopAtEndOfInput(node));
    }
    // Without a timeout, since the node may have to wait for its cluster.
    if (!node.awaitStart()) {
      return ExitCodes.SUCCESS;
    }
    node.listeners().stream().map(ServeCommand::line).forEach(this::println);
    out().printf("  %-12s %s%n", "admin", node.adminUrl());
    if (file.isEmpty()) {
      new DemoAccounts(settings.node().dataDirectory(), out())
          .createIfPending(() -> new AdminClient(node.adminUrl(), node.token()));
    }
    if (settings.node().warmsUp() && !settings.node().isTiebreaker()) {
      var unused = node.warmUp();
    }
    Optional<String> failure = node.awaitEnd();
    if (failure.isPresent()) {
      throw new CommandFailedException(failure.get());
    }
    return ExitCodes.SUCCESS;
  }

  private static String line(Listeners.Status listener) {
    InetAddress address = listener.address().getAddress();
    return String.format(
        "  %-12s %s:%d  %s",
        listener.service().key(),
        address.isAnyLocalAddress() ? "*" : address.getHostAddress(),
        listener.address().getPort(),
        listener.service().tls());
  }

  /** Loads the settings from a file, or returns the defaults if none is given. */
  public static Settings settings(Optional<Path> file) {
    if (file.isEmpty()) {
      return SettingsLoader.defaults();
    }
    if (Files.notExists(file.get())) {
      throw new CommandFailedException(
          "there is no file " + file.get() + "; create one with 'staffetta setup example.com'");
    }
    try {
      return SettingsLoader.load(file.get());
    } catch (InvalidSettingsException e) {
      throw new CommandFailedException(
          "the settings are not valid; nothing was done\n" + e.getMessage(), e);
    }
  }

  private static void stopAtEndOfInput(Node node) {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // Treat a read error as the end of input.
    }
    node.stop();
  }
}
