package dev.staffetta.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadShareTest {
  /** Java 17 prints thread ids in hexadecimal, and later versions in decimal. */
  private static final String DUMP =
      """
      "node1@group-0A0000000001-StateMachineUpdater" #31 daemon tid=0x7f01 nid=0xa waiting
      "node1@group-0A0000000002-StateMachineUpdater" #32 [11] daemon tid=0x7f02 nid=11 waiting
      "staffetta-pekko.actor.default-dispatcher-7" #33 tid=0x7f03 nid=0xc runnable
      "C2 CompilerThread0" #7 daemon tid=0x7f04 nid=0xd runnable
      """;

  @Test
  void theBusiestThreadOfAKindCapsTheCoresAndTheCompilerDoesNotCount() {
    List<ThreadShare> shares =
        ThreadShare.of(Map.of(10L, 25L, 11L, 15L, 12L, 50L, 13L, 900L, 14L, 10L), DUMP);

    assertThat(shares)
        .containsExactly(
            new ThreadShare("pekko.actor.default-dispatcher", 1, 0.5, 0.5),
            new ThreadShare("StateMachineUpdater", 2, 0.4, 0.25),
            new ThreadShare("native (LevelDB compaction)", 1, 0.1, 0.1));
    assertThat(shares).map(ThreadShare::isSerial).containsExactly(false, true, true);
    assertThat(shares.get(1).maxCores()).isEqualTo(4);
  }
}
