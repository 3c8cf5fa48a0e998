package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShardFailoverAcceleratorTest {
  /** Another version of Pekko may have renamed them, and nothing else would tell. */
  @Test
  void pekkoHasTheWordsThatMakeItGoOn() {
    assertThat(ShardFailoverAccelerator.ASK_AGAIN).isPresent();
    assertThat(ShardFailoverAccelerator.BEGIN).isPresent();
  }
}
