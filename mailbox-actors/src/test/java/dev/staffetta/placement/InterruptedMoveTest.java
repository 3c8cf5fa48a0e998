package dev.staffetta.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that is being copied to a new node survives whatever only delays its move. */
class InterruptedMoveTest {
  private static final String OLD = "n1";
  private static final String NEW = "n4";

  private final PlacementSimulation world = new PlacementSimulation(new Random(1), 6);
  private Set<Integer> copies;

  /** The new node joins the old one's zone, and begins to copy half of its replicas. */
  @BeforeEach
  void beginMoves() {
    world.bytes = 1L << 30;
    world.balancesLeaders = false;
    List.of("a", "b", "c").forEach(this::join);
    world.settle();
    join("a");
    world.plan().forEach(world::finish);
    world.running.clear();
    copies = Set.copyOf(world.holds.get(NEW).keySet());
    assertThat(copies).hasSize(3);
  }

  @Test
  void copiesAreKeptWhileTheirSourceIsDown() {
    world.kill(OLD);
    requireCopiesKept();
    world.revive(OLD);
    requireMovesEnd();
  }

  @ParameterizedTest
  @ValueSource(strings = {OLD, NEW})
  void copiesAreKeptWhileANodeIsDrained(String node) {
    world.states.put(node, DesiredNodeState.DRAINING);
    requireCopiesKept();
    world.states.put(node, DesiredNodeState.JOINED);
    requireMovesEnd();
  }

  @Test
  void copiesAreKeptWhileTheirNodeStopsOrIsSlow() {
    world.unwilling.add(NEW);
    requireCopiesKept();
    world.unwilling.clear();
    requireMovesEnd();
  }

  @Test
  void noOtherMoveReplacesOneThatWaitsForAFollower() {
    world.lagging.addAll(copies);
    requireCopiesKept();
    world.lagging.clear();
    requireMovesEnd();
  }

  @Test
  void copiesAreKeptWhileTheyWaitForTheirTurn() {
    PlacementSimulation busy = PlacementSimulation.grown(3, 8);
    busy.join();
    IntStream.range(0, CopyLimiter.MAX_COPIES + 2).forEach(p -> busy.holds.get(NEW).put(p, 0L));

    assertThat(busy.plan()).doesNotHaveAnyElementsOfTypes(PlacementStep.DropReplica.class);
  }

  @Test
  void copiesAreDeletedFromAFullDisk() {
    world.capacities.put(NEW, 0L);
    world.settle();

    assertThat(world.holds.get(NEW)).isEmpty();
  }

  @Test
  void copiesAreDeletedFromANodeThatIsBeingRemoved() {
    world.states.put(NEW, DesiredNodeState.REMOVING);
    world.settle();

    assertThat(world.holds.get(NEW)).isEmpty();
  }

  private void join(String zone) {
    world.join(new NodeProfile(zone, false, 3, 0));
  }

  private void requireCopiesKept() {
    world.settle();
    assertThat(world.holds.get(NEW)).containsOnlyKeys(copies);
    assertThat(world.membersOf(NEW)).isZero();
  }

  private void requireMovesEnd() {
    world.settle();
    assertThat(copies).allSatisfy(p -> assertThat(world.members.get(p)).contains(NEW));
    assertThat(world.holds.get(NEW)).containsOnlyKeys(copies);
    assertThat(world.holds.get(OLD)).hasSize(3).doesNotContainKeys(copies.toArray(Integer[]::new));
  }
}
