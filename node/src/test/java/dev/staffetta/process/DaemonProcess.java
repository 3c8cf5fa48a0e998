package dev.staffetta.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A daemon that stops when this JVM ends, even by a kill: a shell in a separate session starts it,
 * and stops it when the pipe from this process closes.
 */
public final class DaemonProcess implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final Process shell;
  private final Path output;
  private final Path pidFile;

  /**
   * Starts the daemon.
   *
   * @param start a shell command, in which {@code "$1"} is the configuration and {@code "$2"} the
   *     PID file
   * @param stop likewise
   * @param output receives the output of both commands
   * @param pidFile where the daemon writes the PID of its main process
   */
  public DaemonProcess(String start, String stop, Path configuration, Path output, Path pidFile)
      throws IOException {
    this.output = output;
    this.pidFile = pidFile;
    this.shell =
        new ProcessBuilder(
                "setsid",
                "sh",
                "-c",
                start + " </dev/null && { cat >/dev/null; " + stop + "; }",
                "sh",
                configuration.toString(),
                pidFile.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  /** Starts a daemon that stops on SIGTERM, and then removes its PID file. */
  public static DaemonProcess stoppedBySignal(
      String start, Path configuration, Path output, Path pidFile) throws IOException {
    String stop = "p=$(cat \"$2\"); kill $p; while [ -e \"$2\" ] && kill -0 $p; do sleep 0.1; done";
    return new DaemonProcess(start, stop, configuration, output, pidFile);
  }

  /** Waits until the server sends a greeting on this port. */
  public void awaitGreeting(int port) throws IOException, InterruptedException {
    await(port, true);
  }

  /** Waits until the server accepts connections on this port. */
  public void awaitListener(int port) throws IOException, InterruptedException {
    await(port, false);
  }

  private void await(int port, boolean expectsGreeting) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (!isReady(port, expectsGreeting)) {
      if (shell.waitFor(50, TimeUnit.MILLISECONDS)) {
        throw new IOException("it did not start: " + Files.readString(output));
      }
      if (System.nanoTime() > deadline) {
        throw new IOException("not ready within " + START_LIMIT + ": " + Files.readString(output));
      }
    }
  }

  private static boolean isReady(int port, boolean expectsGreeting) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 500);
      socket.setSoTimeout(2_000);
      return !expectsGreeting || socket.getInputStream().read() >= 0;
    } catch (IOException notYet) {
      return false;
    }
  }

  private ProcessHandle first() throws IOException {
    String pid = Files.readString(pidFile).trim();
    return ProcessHandle.of(Long.parseLong(pid))
        .orElseThrow(() -> new IOException("process " + pid + " of " + pidFile + " is gone"));
  }

  private static ServerProcessStats processes(Stream<ProcessHandle> handles) {
    return new ServerProcessStats(handles.map(ProcessHandle::pid).toList());
  }

  /** CPU time of the daemon's processes, including children that have exited. */
  public long cpuMillis() throws IOException {
    ProcessHandle first = first();
    return processes(Stream.concat(Stream.of(first), first.descendants())).cpuMillisWithEnded();
  }

  /** The memory of all the server's processes, counting shared pages once. */
  public long memoryBytes() throws IOException {
    ProcessHandle first = first();
    return processes(Stream.concat(Stream.of(first), first.descendants())).proportionalBytes();
  }

  /** Begins to stop the daemon, without waiting. */
  public void requestStop() throws IOException {
    shell.getOutputStream().close();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    requestStop();
    if (!shell.waitFor(STOP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IOException("it does not stop: " + Files.readString(output));
    }
  }
}
