package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ResidentEntitiesTest {
  private final ResidentEntities residents = new ResidentEntities(3 * ResidentEntities.BASE_BYTES);
  private final List<TestInbox<String>> entities =
      IntStream.range(0, 5).mapToObj(i -> TestInbox.<String>create("entity" + i)).toList();

  private void touch(int entity, long stateBytes) {
    residents.touch(
        entities.get(entity).getRef(), new ResidentEntities.Footprint<>(stateBytes, "idle"));
  }

  private List<Integer> evicted() {
    return IntStream.range(0, entities.size())
        .filter(i -> entities.get(i).hasMessages())
        .boxed()
        .toList();
  }

  @Test
  void theLeastRecentlyUsedLeavesWhenTheBudgetIsExceeded() {
    List.of(0, 1, 2, 0).forEach(entity -> touch(entity, 0));
    assertThat(evicted()).isEmpty();
    touch(3, 0);
    assertThat(evicted()).containsExactly(1);

    residents.remove(entities.get(3).getRef());
    touch(4, 0);
    assertThat(evicted()).containsExactly(1);
  }

  @Test
  void aLargeEntityDisplacesOthersButNotItself() {
    List.of(0, 1).forEach(entity -> touch(entity, 0));
    touch(2, 10 * ResidentEntities.BASE_BYTES);
    assertThat(evicted()).containsExactly(0, 1);
  }
}
