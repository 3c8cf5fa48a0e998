package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShardFailoverAcceleratorTest {
  /** Only this test would notice if a Pekko upgrade renamed these internal messages. */
  @Test
  void requiredPekkoInternalMessagesAreAvailable() {
    assertThat(ShardFailoverAccelerator.ASK_AGAIN).isPresent();
    assertThat(ShardFailoverAccelerator.BEGIN).isPresent();
  }
}
