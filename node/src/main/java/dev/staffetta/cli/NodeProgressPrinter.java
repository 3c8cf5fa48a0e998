package dev.staffetta.cli;

import dev.staffetta.admin.ClusterStatus;
import dev.staffetta.admin.ClusterStatus.NodeStatus;
import dev.staffetta.cli.client.CommandFailedException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Polls a node that is being drained or removed, and prints its progress each second. */
final class NodeProgressPrinter {
  private static final long POLL_MILLIS = 1_000;

  /** Nodes may come and go meanwhile; so long without any answer is too long. */
  private static final Duration NO_RESPONSE_TIMEOUT = Duration.ofMinutes(1);

  private final AdminApiOptions access;
  private final PrintWriter out;
  private String last = "";

  NodeProgressPrinter(AdminApiOptions access, PrintWriter out) {
    this.access = access;
    this.out = out;
  }

  void awaitDrained(String name) throws CommandFailedException {
    await(
        name,
        node -> node.wanted().equals("draining") && node.leads() == 0,
        node -> node.name() + " still leads " + node.leads() + " partitions");
    out.println(name + " no longer leads any partition");
    out.flush();
  }

  void awaitRemoved(String name) throws CommandFailedException {
    await(
        name,
        node -> node.wanted().equals("removed"),
        node -> node.name() + " still has " + node.replicas() + " replicas");
    out.println(name + " is removed; its process can be stopped and its data deleted");
    out.flush();
  }

  private void await(
      String name, Predicate<NodeStatus> isDone, Function<NodeStatus, String> sentence)
      throws CommandFailedException {
    long heardAt = System.nanoTime();
    while (true) {
      Optional<ClusterStatus> status = status();
      Optional<NodeStatus> node =
          status.flatMap(s -> s.nodes().stream().filter(n -> n.name().equals(name)).findFirst());
      if (node.filter(isDone).isPresent()) {
        return;
      }
      if (node.isPresent()) {
        heardAt = System.nanoTime();
        print(sentence.apply(node.get()), status.get());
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

  private void print(String sentence, ClusterStatus status) {
    StringWriter moves = new StringWriter();
    NodeCommand.printMoves(new PrintWriter(moves), status.moves());
    String now = sentence + moves.toString().stripTrailing();
    if (!now.equals(last)) {
      out.println(now);
      out.flush();
      last = now;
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
