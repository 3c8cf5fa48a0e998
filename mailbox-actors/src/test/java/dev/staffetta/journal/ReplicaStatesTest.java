package dev.staffetta.journal;

import static dev.staffetta.store.Stores.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.journal.ReplicaStates.Numbered;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol.SaveSnapshot;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entity whose state is the text of all its events, read from the store alone. */
class ReplicaStatesTest {
  private static final Numbered<String> NOTHING = new Numbered<>(0, "");

  @TempDir static Path directory;
  private static StoreSystem node;
  private static int entities;

  private final String id = "Test|followed" + entities++ + "@example.com";
  private final List<Object> applied = new ArrayList<>();
  private final ReplicaStates<String> states =
      new ReplicaStates<>(
          node.system(),
          String.class,
          (state, event) -> {
            applied.add(event);
            return state + event;
          });

  @BeforeAll
  static void open() {
    node = new StoreSystem(directory);
  }

  @AfterAll
  static void close() {
    node.close();
  }

  private void write(String... events) {
    assertThat(await(new FirstEvents(node.system()).write(id, List.of(events)))).isTrue();
  }

  private void snapshot(long number, String state) {
    TestKit probe = new TestKit(node.system());
    node.snapshots()
        .tell(new SaveSnapshot(SnapshotMetadata.apply(id, number), state), probe.getRef());
    probe.expectMsgClass(Duration.ofSeconds(20), SaveSnapshotSuccess.class);
  }

  private void delete(long number) {
    await(
        node.store()
            .write(
                EntityPartition.of(node.store(), id),
                WriteBatch.builder().delete(Keys.event(id, number)).build()));
  }

  @Test
  void anEntityWithoutEventsIsAsItBegins() {
    assertThat(await(states.since(id, NOTHING))).isEqualTo(NOTHING);
  }

  @Test
  void withoutASnapshotAllEventsAreRead() {
    write("a", "b", "c");
    assertThat(await(states.since(id, NOTHING))).isEqualTo(new Numbered<>(3, "abc"));
  }

  @Test
  void theFirstTimeItBeginsAtTheNewestSnapshot() {
    write("a", "b", "c", "d");
    snapshot(1, "A");
    snapshot(3, "ABC");
    assertThat(await(states.since(id, NOTHING))).isEqualTo(new Numbered<>(4, "ABCd"));
    assertThat(applied).containsExactly("d");
  }

  @Test
  void laterOnlyWhatIsNewIsRead() {
    write("a", "b", "c", "d");
    snapshot(3, "ABC");
    Numbered<String> now = await(states.since(id, new Numbered<>(2, "ab")));
    assertThat(now).isEqualTo(new Numbered<>(4, "abcd"));
    assertThat(await(states.since(id, now))).isEqualTo(now);
    assertThat(applied).containsExactly("c", "d");
  }

  @Test
  void aSnapshotStandsForEventsThatAreDeleted() {
    write("a", "b", "c", "d");
    snapshot(3, "ABC");
    delete(1);
    delete(2);
    assertThat(await(states.since(id, new Numbered<>(1, "a"))))
        .isEqualTo(new Numbered<>(4, "ABCd"));
  }

  @Test
  void noEventIsLeftOut() {
    write("a", "b", "c");
    delete(2);
    assertThatThrownBy(() -> await(states.since(id, NOTHING)))
        .hasStackTraceContaining("event 2 of");
  }
}
