package dev.staffetta.setup;

import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.placement.NodeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The names of all current and former nodes, and of machines that have joined but not yet started
 * their node. The latter are kept in the cluster's certificate store until the cluster knows the
 * node, because any node may invite the next machine, and any node may die.
 */
record ClusterNodeNames(ClusterNodeService nodes, CertificateStore papers)
    implements ReservedNodeNames {
  /** A name follows. */
  private static final String ENTRY_PREFIX = "new-node/";

  @Override
  public CompletionStage<Set<String>> all() {
    return nodes
        .records()
        .thenApply(known -> known.stream().map(NodeRecord::node).collect(Collectors.toSet()))
        .thenCombine(papers.names(), this::together);
  }

  private Set<String> together(Set<String> known, List<String> names) {
    Set<String> all = new HashSet<>(known);
    for (String paper : names) {
      if (paper.startsWith(ENTRY_PREFIX) && !all.add(paper.substring(ENTRY_PREFIX.length()))) {
        // Where that fails, the next one who asks does it.
        papers.remove(paper);
      }
    }
    return all;
  }

  @Override
  public CompletionStage<Boolean> add(String node) {
    return papers.put(ENTRY_PREFIX + node, "joined");
  }
}
