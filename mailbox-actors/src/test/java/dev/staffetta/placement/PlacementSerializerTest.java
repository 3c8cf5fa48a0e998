package dev.staffetta.placement;

import dev.staffetta.sharding.GoldenFiles;
import dev.staffetta.store.api.StorePeer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class PlacementSerializerTest {
  private static final StorePeer PEER = new StorePeer("node2", "10.0.0.2", 10072);
  private static final NodeRecord NODE =
      new NodeRecord("node2", DesiredNodeState.REMOVING, true, PEER);

  private static final Map<String, Object> STORED =
      Map.of(
          "node-joined.1", new PlacementChange.NodeJoined(PEER, ""),
          "node-state-changed.1",
              new PlacementChange.NodeStateChanged("node2", DesiredNodeState.DRAINING, true),
          "nodes.1",
              new PlacementChange.NodeRegistry(
                  TreePMap.<String, NodeRecord>empty()
                      .plus(
                          "node1",
                          new NodeRecord(
                              "node1",
                              DesiredNodeState.REMOVED,
                              false,
                              new StorePeer("node1", "a", 1)))
                      .plus("node2", NODE)));

  @Test
  void bytesOfEveryVersionAreRead() {
    GoldenFiles.assertAllAreRead("placement", new PlacementSerializer(), STORED);
  }
}
