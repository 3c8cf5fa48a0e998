package dev.staffetta.store.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CloseGuardTest {
  private final List<String> done = new ArrayList<>();

  @Test
  void closeIsDeferredUntilTheLastUserLeaves() {
    CloseGuard gate = new CloseGuard();
    gate.enter();
    gate.enter();
    gate.leave();
    gate.close(() -> done.add("closed"));
    assertThat(done).isEmpty();
    assertThatThrownBy(gate::enter).isInstanceOf(ClosedReplicaException.class);
    gate.leave();
    assertThat(done).containsExactly("closed");
  }

  @Test
  void closeIsImmediateWithoutUsers() {
    CloseGuard gate = new CloseGuard();
    gate.enter();
    gate.leave();
    gate.close(() -> done.add("closed"));
    assertThat(done).containsExactly("closed");
  }
}
