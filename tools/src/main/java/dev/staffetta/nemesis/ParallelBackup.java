package dev.staffetta.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.process.CliProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A backup that all nodes write into a shared directory, and its restore by all nodes of a new
 * cluster.
 */
record ParallelBackup(Path directory, Consumer<String> out) {
  /** What a node needs to save its own partitions. */
  String setting() {
    return "staffetta.backup { destination = \"%s\", key-file = \"%s\", scheduled = false }"
        .formatted(file("backups"), file("backup-key"));
  }

  /** Fails unless most nodes took part, and the command itself copied no mail. */
  void create(ProcessCluster cluster) throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(CliProcess.at(cluster.process(1)));
    options.add("--json");
    Duration time = start("backup.log", List.of("backup", "create"), options).await();
    String output = Files.readString(directory.resolve("backup.log"));
    Map<String, Long> bytes = new TreeMap<>();
    // Progress is JSON too.
    String result = output.substring(output.indexOf("{\"id\""));
    for (JsonNode node : new ObjectMapper().readTree(result).path("nodes")) {
      bytes.put(node.path("node").asText(), node.path("messageBytes").asLong());
    }
    if (bytes.getOrDefault("", 0L) > 0 || 2 * bytes.size() <= cluster.numbers().size()) {
      throw new IOException("the nodes have not shared the backup: " + output);
    }
    out.accept("backed up in %d s; bytes of mail by node: %s".formatted(time.toSeconds(), bytes));
  }

  /** Restores the backup into new nodes of an empty cluster, and starts them. */
  void restore(ProcessCluster cluster, int nodes, IntFunction<String> zones)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(List.of("--write-plan", file("plan.json")));
    for (int node = 1; node <= nodes; node++) {
      cluster.prepare(node);
      options.add(
          "--node=node%d=%s/%s".formatted(node, cluster.raftAddress(node), zones.apply(node)));
    }
    start("plan.log", List.of("restore"), options).await();
    List<CliProcess> restores = new ArrayList<>();
    try {
      for (int node : cluster.numbers()) {
        Path settings = cluster.directory().resolve("node" + node + ".conf");
        restores.add(
            start(
                "restore" + node + ".log",
                List.of("restore"),
                List.of("--plan", file("plan.json"), "--config", settings.toString())));
      }
      for (CliProcess restore : restores) {
        restore.await();
      }
    } finally {
      restores.forEach(CliProcess::close);
    }
    out.accept(nodes + " nodes have restored their replicas");
    for (int node : cluster.numbers()) {
      cluster.process(node).launch();
    }
    for (int node : cluster.numbers()) {
      cluster.process(node).awaitGreeting();
    }
  }

  private CliProcess start(String log, List<String> command, List<String> options)
      throws IOException {
    return new CliProcess(
        directory.resolve(log),
        ProcessCluster.JAVA_OPTIONS + " -Djdk.net.hosts.file=" + file("node1.hosts"),
        Stream.of(command, List.of(file("backups"), "--key-file", file("backup-key")), options)
            .flatMap(List::stream)
            .toList());
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }
}
