package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.ClusterStatus;
import dev.staffetta.admin.ClusterStatus.BalanceStatus;
import dev.staffetta.admin.ClusterStatus.MoveStatus;
import dev.staffetta.admin.ClusterStatus.NodeStatus;
import dev.staffetta.admin.NodeInvitation;
import dev.staffetta.cli.client.CommandFailedException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta node}: manages the nodes of the cluster. */
@Command(name = "node", description = "Nodes of this cluster.", synopsisSubcommandLabel = "COMMAND")
final class NodeCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "list", description = "Lists the nodes, what they have, and what is being moved.")
  void list(
      @Mixin AdminApiOptions access,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson)
      throws CommandFailedException {
    ClusterStatus status = access.client().status();
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(
          AdminJson.write(
              Map.of("nodes", status.nodes(), "spread", status.spread(), "moves", status.moves())));
    } else {
      TablePrinter.print(out, table(status.nodes()));
      printBalance(out, status.spread());
      printMoves(out, status.moves());
    }
    out.flush();
    new ClusterDiagnosis(status).outage().forEach(spec.commandLine().getErr()::println);
  }

  @Command(
      name = "invite",
      description = {
        "Lets a new machine join this cluster: prints the line to type there.",
        "It is good for one machine and one hour. Whoever has it can read all mail: show it to"
            + " nobody."
      })
  void invite(
      @Mixin AdminApiOptions access,
      @Option(
              names = "--name",
              paramLabel = "NAME",
              description = "Name of the new node; default: the first free of node1, node2 …")
          Optional<String> name)
      throws CommandFailedException {
    NodeInvitation invited = access.client().inviteNode(name);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "On the new machine, once, within %d minutes; it will be %s:%n",
        invited.minutes(), invited.node());
    out.println("  staffetta setup --join " + invited.invitation());
    if (invited.others().orElse(0) > 0) {
      out.printf(
          "What was printed before is still good, for another machine: the first to join is %s.%n",
          invited.node());
    }
    out.flush();
  }

  /** Nodes as rows. */
  static List<List<String>> table(List<NodeStatus> nodes) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "NODE", "STATE", "MEMBER", "REACHABLE", "LEADS", "REPLICAS", "SIZE", "FREE", "DISK"));
    for (NodeStatus node : nodes) {
      rows.add(
          List.of(
              node.name(),
              node.state(),
              node.member(),
              node.reachable() ? "yes" : "no",
              Integer.toString(node.leads()),
              Integer.toString(node.replicas()),
              QuantityFormat.bytes(node.bytes()),
              QuantityFormat.bytes(node.freeBytes()),
              QuantityFormat.bytes(node.totalBytes())));
    }
    return rows;
  }

  /** How evenly what there is lies on the nodes. */
  static void printBalance(PrintWriter out, List<BalanceStatus> spread) {
    if (!spread.isEmpty()) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("SPREAD", "MOST", "ON", "MEAN", "OVER MEAN"));
      for (BalanceStatus one : spread) {
        boolean isBytes = one.of().equals("bytes");
        rows.add(
            List.of(
                one.of(),
                isBytes ? QuantityFormat.bytes(one.most()) : Long.toString(one.most()),
                one.node(),
                isBytes
                    ? QuantityFormat.bytes(Math.round(one.mean()))
                    : String.format(Locale.ROOT, "%.1f", one.mean()),
                String.format(Locale.ROOT, "%.1f %%", one.overMean())));
      }
      out.println();
      TablePrinter.print(out, rows);
    }
  }

  /** What is being moved, if anything is. */
  static void printMoves(PrintWriter out, List<MoveStatus> moves) {
    if (!moves.isEmpty()) {
      out.println();
      moves.forEach(move -> out.println("moving: " + sentence(move)));
    }
  }

  private static String sentence(MoveStatus move) {
    return move.ofBytes() == 0
        ? move.what()
        : "partition "
            + move.partition()
            + ", "
            + move.what()
            + ": "
            + QuantityFormat.bytes(move.bytes())
            + " of "
            + QuantityFormat.bytes(move.ofBytes())
            + (move.secondsLeft() < 0 ? "" : ", some " + move.secondsLeft() + " s left");
  }

  @Command(
      name = "drain",
      description = {
        "Has a node hand over what it leads and say farewell to its sessions, as before"
            + " maintenance. Its replicas stay; 'resume' takes it in again.",
        "It waits until that is done; when it is interrupted, the drain goes on."
      })
  void drain(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "NAME", description = "The node.") String name,
      @Option(names = "--no-wait", description = "Returns at once.") boolean isBrief)
      throws CommandFailedException {
    tell(access.client().drainNode(name));
    if (!isBrief) {
      new NodeProgressPrinter(access, spec.commandLine().getOut()).awaitDrained(name);
    }
  }

  @Command(
      name = "resume",
      description = "Takes a node in again that was drained or removed, or was to be removed.")
  void resume(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "NAME", description = "The node.") String name)
      throws CommandFailedException {
    tell(access.client().resumeNode(name));
  }

  @Command(
      name = "remove",
      description = {
        "Rebuilds a node's replicas elsewhere and takes it out of the cluster. A dead node is"
            + " replaced only when it is removed.",
        "It waits until that is done; when it is interrupted, the removal goes on."
      })
  void remove(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "NAME", description = "The node.") String name,
      @Option(
              names = "--force",
              description =
                  "Also where partitions are left with fewer replicas than they should have, or"
                      + " have no majority now. Says what is lost.")
          boolean force,
      @Option(names = "--no-wait", description = "Returns at once.") boolean isBrief)
      throws CommandFailedException {
    tell(access.client().removeNode(name, force));
    if (!isBrief) {
      new NodeProgressPrinter(access, spec.commandLine().getOut()).awaitRemoved(name);
    }
  }

  private void tell(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
