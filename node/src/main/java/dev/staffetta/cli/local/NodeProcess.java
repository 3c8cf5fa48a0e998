package dev.staffetta.cli.local;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.config.InvalidSettingsException;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.node.NodeDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One node of a local cluster, run as a child process.
 *
 * <p>The child's standard input is a pipe held by this process. If this process is killed, the pipe
 * closes and the child stops by itself.
 */
public final class NodeProcess {
  private static final long SECONDS_BEFORE_RESTART = 1;

  /** Beyond the node's own deadline: what hangs in its stop gets a little more. */
  private static final Duration STOP_GRACE_PERIOD = Duration.ofSeconds(30);

  /** So that three nodes fit a small machine. */
  private static final String HEAP_PER_NODE = "512m";

  /**
   * Where nodes have to share processors the quick compiler only: the other one would take them for
   * minutes, with each node compiling the same.
   */
  private static final String LOW_CPU_JVM_OPTIONS = "-XX:TieredStopAtLevel=1";

  private static final int PROCESSORS_PER_NODE = 2;

  /** Set by the script {@code staffetta}: itself, by which a node is started as it was. */
  public static final String LAUNCHER = "staffetta.launcher";

  private final Path directory;
  private final int number;
  private final int size;
  private final Consumer<String> said;
  private final CountDownLatch ended = new CountDownLatch(1);

  /** Guarded by this. */
  private Process process;

  /** As the node's settings were at its start. Guarded by this. */
  private Duration timeToStop = STOP_GRACE_PERIOD;

  /** Guarded by this. */
  private boolean isStopping;

  /**
   * @param data directory of the cluster
   * @param number from 1; gives name and ports
   * @param size of the cluster
   * @param said hears what happens to the process, a line each
   */
  NodeProcess(Path data, int number, int size, Consumer<String> said) {
    this.directory = data.resolve("node" + number);
    this.number = number;
    this.size = size;
    this.said = said;
  }

  String name() {
    return "node" + number;
  }

  synchronized long pid() {
    return process.pid();
  }

  synchronized void start() throws CommandFailedException {
    if (isStopping) {
      return;
    }
    try {
      Files.createDirectories(directory);
      Files.deleteIfExists(directory.resolve(NodeDirectory.ADMIN_URL));
      Path settings = directory.resolve("node.conf");
      Files.writeString(settings, LocalNodeSettings.of(directory.getParent(), number, size));
      timeToStop = stopTimeout(settings);
      List<String> command = new ArrayList<>(launcher());
      command.addAll(List.of("serve", "--config", settings.toString(), "--stop-at-end-of-input"));
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().put("STAFFETTA_LOG", "FILE");
      builder.environment().put("STAFFETTA_LOG_FILE", directory.resolve("node.log").toString());
      builder.environment().put("STAFFETTA_BUILD", "never");
      if (size > 1) {
        builder.environment().putIfAbsent("STAFFETTA_HEAP", HEAP_PER_NODE);
        if (Runtime.getRuntime().availableProcessors() < PROCESSORS_PER_NODE * size) {
          // The warm-ups of all nodes would occupy these few cores for longer than they save.
          builder.environment().putIfAbsent("STAFFETTA_WARM_UP", "false");
          builder.environment().putIfAbsent("STAFFETTA_JAVA_OPTIONS", LOW_CPU_JVM_OPTIONS);
        }
      }
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      builder.redirectError(errors().toFile());
      process = builder.start();
    } catch (IOException e) {
      throw new CommandFailedException("cannot start " + name() + ": " + e.getMessage(), e);
    }
  }

  private static Duration stopTimeout(Path settings) {
    try {
      return SettingsLoader.load(settings).node().shutdownDeadline().plus(STOP_GRACE_PERIOD);
    } catch (InvalidSettingsException e) {
      // The node will say so, and not start.
      return STOP_GRACE_PERIOD;
    }
  }

  private static List<String> launcher() {
    String script = System.getProperty(LAUNCHER, "");
    if (!script.isEmpty()) {
      return List.of(script);
    }
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        System.getProperty("java.class.path"),
        "dev.staffetta.cli.Staffetta");
  }

  /** What the process says outside its log: why it could not start, or how its machine died. */
  private Path errors() {
    return directory.resolve("stderr.log");
  }

  /** A node that has started. */
  record Started(AdminClient client, ClusterStatus status) {}

  /** Waits a moment for the node to have started; fails when its process has ended. */
  Optional<Started> startedWithin(Duration timeout, String token) throws CommandFailedException {
    Path file = directory.resolve(NodeDirectory.ADMIN_URL);
    try {
      if (current().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new CommandFailedException(name() + " did not start: " + lastWords());
      }
      if (!Files.exists(file)) {
        return Optional.empty();
      }
      AdminClient client = new AdminClient(URI.create(Files.readString(file).strip()), token);
      return client.statusOnceStarted().map(status -> new Started(client, status));
    } catch (IOException e) {
      throw new CommandFailedException("cannot read " + file + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted while starting " + name(), e);
    }
  }

  /** What it wrote last to its standard error, without the prefix that this command adds too. */
  private String lastWords() {
    try {
      String words = Files.readString(errors()).strip().replaceFirst("^staffetta: ", "");
      return words.isEmpty() ? "no error output; see " + directory.resolve("node.log") : words;
    } catch (IOException e) {
      return "see " + directory.resolve("node.log");
    }
  }

  /** From here on a death is followed by another start. */
  void enableRestart() {
    Thread watcher = new Thread(this::supervise, "watch-" + name());
    watcher.setDaemon(true);
    watcher.start();
  }

  private void supervise() {
    try {
      while (true) {
        int status = current().waitFor();
        if (isStopping()) {
          return;
        }
        said.accept(name() + " exited with status " + status + "; restarting in one second");
        startAgain();
        said.accept(name() + " is started again, pid " + pid());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ended.countDown();
    }
  }

  /** Until it comes about: what is in its way, a full disk say, may go. */
  private void startAgain() throws InterruptedException {
    String told = "";
    while (true) {
      TimeUnit.SECONDS.sleep(SECONDS_BEFORE_RESTART);
      try {
        start();
        return;
      } catch (CommandFailedException e) {
        if (!told.equals(e.getMessage())) {
          told = e.getMessage();
          said.accept(told + "; retrying every second");
        }
      }
    }
  }

  private synchronized Process current() {
    return process;
  }

  private synchronized boolean isStopping() {
    return isStopping;
  }

  /** How long it may take to stop before it is killed. */
  synchronized Duration stopTimeout() {
    return timeToStop;
  }

  /** Asks it to stop, in order. */
  synchronized void stop() {
    isStopping = true;
    if (process != null) {
      process.destroy();
    }
  }

  /** Waits for its end; once it was asked to stop, not longer than a stop may take. */
  void awaitEnd() {
    try {
      if (!isStopping()) {
        ended.await();
      } else if (current() != null
          && !current().waitFor(stopTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        said.accept(name() + " did not stop; killing it");
        current().destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
