package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.account.ShardedFolders;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Leave;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class RollingUpgradeGateTest {
  @Test
  void lastsUntilTheLastNodeOfTheReleaseBeforeIsGone() {
    ActorSystem<Void> upgraded = ActorClusterFixture.start("node1");
    // As a release that says nothing of it.
    ActorSystem<Void> old =
        ActorClusterFixture.start("node2", "pekko.cluster.app-version = \"0.0.0\"");
    try {
      RollingUpgradeGate upgrade = new RollingUpgradeGate(upgraded, Set.of("New"));
      ActorClusterFixture.join(upgraded, upgraded);
      assertThat(upgrade.isDone()).isTrue();
      ActorClusterFixture.join(old, upgraded);
      Awaitility.await().until(() -> !upgrade.isDone());
      assertThat(upgrade.orRefuse(() -> CompletableFuture.completedStage("done")))
          .isCompletedExceptionally();
      // Without shards: nothing may reach the account.
      Folders folders = new ShardedFolders(null, upgrade, null, null);
      AccountId alice = new AccountId("alice@example.com");
      Optional<SpecialUse> important = Optional.of(SpecialUse.IMPORTANT);
      assertThat(folders.create(alice, "A", important)).isCompletedExceptionally();
      assertThat(folders.setUseAndSortOrder(alice, "A", important, OptionalInt.empty()))
          .isCompletedExceptionally();
      assertThat(upgrade.hasEntities("New")).isFalse();
      assertThat(upgrade.hasEntities("Mailbox")).isTrue();
      assertThat(new RollingUpgradeGate(old).isDone()).isTrue();
      Cluster.get(old).manager().tell(Leave.create(Cluster.get(old).selfMember().address()));
      Awaitility.await().until(upgrade::isDone);
      assertThat(upgrade.orRefuse(() -> CompletableFuture.completedStage("done")))
          .isCompletedWithValue("done");
      assertThat(upgrade.hasEntities("New")).isTrue();
      assertThat(upgrade.areMembers(Set.of("node1"))).isTrue();
      assertThat(upgrade.areMembers(Set.of("node1", "node2"))).isFalse();
    } finally {
      ActorClusterFixture.stop(old);
      ActorClusterFixture.stop(upgraded);
    }
  }
}
