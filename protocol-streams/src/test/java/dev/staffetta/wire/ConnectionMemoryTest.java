package dev.staffetta.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.dialogue.InMemoryConnection;
import dev.staffetta.memory.MemoryBudget;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
  private static final long MIB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(64 * MIB, Duration.ZERO);

  @Test
  void theConnectionsOfOneOwnerShareAQuarterOfTheBudget() {
    ConnectionMemory first = connectionOf("alice@example.com", true);
    ConnectionMemory second = connectionOf("alice@example.com", true);
    ConnectionMemory other = connectionOf("bob@example.com", true);

    first.setSession(16 * MIB);
    second.setInput(4 * MIB);
    other.setInput(4 * MIB);

    assertThat(first.isRefused()).isFalse();
    assertThat(other.isRefused()).isFalse();
    assertThat(second.isRefused()).isTrue();
    second.setInput(0);
    assertThat(second.isRefused()).isTrue();
  }

  @Test
  void theBudgetFollowsEverySizeAndGetsAllBack() {
    for (boolean mayRefuse : new boolean[] {true, false}) {
      ConnectionMemory memory = connectionOf("alice@example.com", mayRefuse);
      for (long kib : new long[] {8, 32, 40, 4096, 64, 16, 1024, 0}) {
        memory.setInput(kib << 10);
        assertThat(budget.pinnedBytes()).isEqualTo(kib << 10);
      }
      memory.setSession(100 * MIB);
      assertThat(memory.isRefused()).isEqualTo(mayRefuse);
      memory.setSession(0);
      assertThat(budget.pinnedBytes()).isZero();
    }
  }

  private ConnectionMemory connectionOf(String account, boolean mayRefuse) {
    ConnectionMemory memory =
        new ConnectionMemory(budget, InMemoryConnection.fromLoopback(), mayRefuse);
    memory.setOwner(account);
    return memory;
  }
}
