package dev.staffetta.nemesis.fault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.nemesis.load.HistoryRecorder;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs {@code staffetta store verify}. Clients do not notice what one replica has lost, because it
 * is repaired from another; so any repair that no injected damage explains is a violation.
 */
public final class StoreAudit {
  /** What a node logs when it begins to rebuild a replica. */
  public static final String REBUILT = "discarding the local replica";

  private static final String LOG_DAMAGE = "a segment that is damaged";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String NAME = "the store audit";
  private static final List<String> DIVERGED =
      List.of("the replicas differ", "differs from that of the other replicas");

  private final ProcessCluster cluster;
  private final HistoryRecorder recorder;
  private final Map<String, Long> repaired = new HashMap<>();
  private final Map<Integer, Integer> rebuilds = new HashMap<>();
  private final Set<String> seenLines = new HashSet<>();
  private final Set<Replica> mayBeRebuilt = new HashSet<>();

  private record Replica(int node, int partition) {}

  public StoreAudit(ProcessCluster cluster, HistoryRecorder recorder) {
    this.cluster = cluster;
    this.recorder = recorder;
  }

  /** Until the next audit, a node may rebuild its replica of a partition. */
  public void allowRebuild(int node, int partition) {
    mayBeRebuilt.add(new Replica(node, partition));
  }

  /** A partition that is split off inherits its parent's count of repairs. */
  public void noteSplit(int parent, int child) {
    for (int number : cluster.numbers()) {
      String node = "node" + number;
      repaired.put(name(child, node), repaired.getOrDefault(name(parent, node), 0L));
    }
  }

  /**
   * Requires that all replicas are intact and agree.
   *
   * @param damaged the nodes whose files were damaged on purpose since the last audit
   */
  public void run(List<Integer> damaged) throws IOException, InterruptedException {
    checkEarlierScrubs();
    JsonNode result;
    try {
      result =
          AdminJson.readResponse(
              cluster.administer(TIMEOUT, line -> {}, "", "store", "verify", "--json"),
              JsonNode.class);
    } catch (IOException e) {
      recorder.complain(NAME, "node1", e.getMessage());
      return;
    }
    for (JsonNode partition : result.path("partitions")) {
      for (JsonNode replica : partition.path("replicas")) {
        String node = replica.path("node").asText();
        String name = name(partition.path("number").asInt(), node);
        long count = replica.path("verification").path("repairedChunks").asLong();
        long more = count - repaired.getOrDefault(name, 0L);
        repaired.put(name, count);
        if (more > 0 && damaged.stream().noneMatch(number -> node.equals("node" + number))) {
          recorder.complain(NAME, node, name + " had lost " + more + " chunks");
        }
      }
    }
    for (int number : cluster.numbers()) {
      List<String> lines = cluster.linesInLog(number, REBUILT);
      for (String line : lines.subList(rebuilds.getOrDefault(number, 0), lines.size())) {
        if (!isAllowed(number, line)) {
          recorder.complain(NAME, "node" + number, "a replica had to be rebuilt: " + line);
        }
      }
      rebuilds.put(number, lines.size());
      for (String line : cluster.linesInLog(number, LOG_DAMAGE)) {
        if (seenLines.add(line) && !damaged.contains(number)) {
          recorder.complain(NAME, "node" + number, "a Raft log had lost entries: " + line);
        }
      }
    }
    mayBeRebuilt.clear();
  }

  /** Injected damage is in volumes, whose chunks are repaired. It never makes replicas differ. */
  private void checkEarlierScrubs() throws IOException {
    for (int number : cluster.numbers()) {
      for (String text : DIVERGED) {
        for (String line : cluster.linesInLog(number, text)) {
          if (seenLines.add(line)) {
            recorder.complain(NAME, "node" + number, "a scrub found differing replicas: " + line);
          }
        }
      }
    }
  }

  private static String name(int partition, String node) {
    return "partition " + partition + " on " + node;
  }

  private boolean isAllowed(int node, String line) {
    return mayBeRebuilt.stream()
        .anyMatch(one -> one.node() == node && line.contains("partition " + one.partition() + ":"));
  }
}
