package dev.staffetta.cli.cluster;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Follows an operation that the cluster carries out in the background, by polling its status. */
final class StatusPoller {
  private static final long POLL_MILLIS = 1_000;

  /** Nodes may come and go meanwhile; so long without any answer is too long. */
  private static final Duration NO_RESPONSE_TIMEOUT = Duration.ofMinutes(1);

  private final AdminApiOptions access;
  private final Consumer<String> onProgress;

  /** With a listener that is told each description of the progress that differs from the last. */
  StatusPoller(AdminApiOptions access, Consumer<String> onProgress) {
    this.access = access;
    this.onProgress = onProgress;
  }

  /**
   * Waits for a status that satisfies {@code isDone}, and returns it.
   *
   * @param progress describes any other status; empty if that says nothing about the operation
   */
  ClusterStatus await(
      Predicate<ClusterStatus> isDone, Function<ClusterStatus, Optional<String>> progress)
      throws CommandFailedException {
    long heardAt = System.nanoTime();
    Optional<String> last = Optional.empty();
    while (true) {
      Optional<ClusterStatus> status = status();
      if (status.filter(isDone).isPresent()) {
        return status.get();
      }
      Optional<String> now = status.flatMap(progress);
      if (now.isPresent()) {
        heardAt = System.nanoTime();
        if (!now.equals(last)) {
          onProgress.accept(now.get());
          last = now;
        }
      } else if (System.nanoTime() - heardAt > NO_RESPONSE_TIMEOUT.toNanos()) {
        throw new CommandFailedException(
            "no node has responded for a minute; the operation continues in the background");
      }
      pause();
    }
  }

  private Optional<ClusterStatus> status() {
    try {
      return Optional.of(access.client().status());
    } catch (CommandFailedException unanswered) {
      // The node that was asked may be the one that goes; another is asked next.
      return Optional.empty();
    }
  }

  private static void pause() throws CommandFailedException {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted; the operation continues in the background", e);
    }
  }
}
