package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RollbackDetectorTest {
  private static final long SEED = 1;

  @TempDir private Path directory;

  @Test
  void crashesAndLateMessagesRaiseNoAlarm() throws IOException {
    Random random = new Random(SEED);
    RollbackDetector[] nodes = {open("a"), open("b"), open("c")};
    List<PeerCounters> sent = new ArrayList<>(List.of(nodes[0].counters()));
    for (int step = 0; step < 600; step++) {
      int one = random.nextInt(nodes.length);
      switch (random.nextInt(8)) {
        case 0 -> nodes[one] = open(nodes[one].counters().node());
        case 1, 2 -> nodes[one].save();
        case 3, 4 -> sent.add(nodes[one].counters());
        default -> nodes[one].receive(sent.get(Math.max(0, sent.size() - 1 - random.nextInt(5))));
      }
    }
    assertThat(nodes[0].counters().remembered().values()).hasSize(2).allMatch(value -> value > 3);
  }

  @Test
  void aCopyDoesNotCatchUpWhileTheWitnessIsAway() throws IOException {
    RollbackDetector witness = open("a");
    RollbackDetector original = open("b");
    exchange(original, witness, 2);
    byte[] copy = Files.readAllBytes(directory.resolve("b/peer-counters"));
    exchange(original, witness, 2);
    Files.write(directory.resolve("b/peer-counters"), copy);
    RollbackDetector rolledBack = open("b");

    exchange(rolledBack, open("c"), 10);

    assertThatThrownBy(() -> rolledBack.receive(open("a").counters()))
        .hasMessageContaining("the data of b was rolled back");
    assertThat(rolledBack.refusal()).isPresent();
  }

  @Test
  void aCopyFromBeforeTheFirstCounterIsARollback() throws IOException {
    RollbackDetector witness = open("a");
    exchange(open("b"), witness, 2);
    Files.delete(directory.resolve("b/peer-counters"));

    assertThatThrownBy(() -> open("b").receive(witness.counters()))
        .hasMessageContaining("rolled back");
  }

  private static void exchange(RollbackDetector one, RollbackDetector other, int rounds)
      throws IOException {
    for (int round = 0; round < rounds; round++) {
      one.receive(other.counters());
      other.receive(one.counters());
      one.save();
      other.save();
    }
  }

  private RollbackDetector open(String node) throws IOException {
    return RollbackDetector.open(
        Files.createDirectories(directory.resolve(node)), "test", node, "id-" + node, why -> {});
  }
}
