package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.staffetta.config.Settings;
import dev.staffetta.config.SettingsLoader;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Phaser;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.dispatch.Dispatcher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ActorSystemFactoryTest {
  private static final ActorTestKit OWNER = ActorTestKit.create();

  @AfterAll
  static void stopOwner() {
    OWNER.shutdownTestKit();
  }

  @Test
  void anUnresolvableHostIsReported() throws Exception {
    Settings settings =
        SettingsLoader.parse("staffetta.cluster.actors.host = no-such-host.invalid");
    assertThatThrownBy(
            () -> ActorSystemFactory.startMember(settings, Optional.empty(), OWNER.system()))
        .isInstanceOf(CannotJoinException.class)
        .hasMessageContaining("no-such-host.invalid port 0")
        .hasMessageContaining("this name has no address")
        .hasMessageEndingWith("or change staffetta.cluster.actors");
  }

  @Test
  void aThreadThatResolvedAReferenceDoesNotKeepTheMemberSystemInTheHeap() throws Exception {
    WeakReference<?> terminated = resolveAndTerminate();

    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              System.gc();
              return terminated.get() == null;
            });
  }

  @Test
  void aMemberSystemTerminatesAfterItsOwnersThreadsHaveEnded() throws Exception {
    ActorSystem<Void> owner =
        ActorSystemFactory.startSocketless("owner", SettingsLoader.defaults());
    ExecutorService threads = ((Dispatcher) owner.classicSystem().dispatcher()).executorService();
    ActorSystem<Void> member =
        ActorSystemFactory.startMember(SettingsLoader.defaults(), Optional.empty(), owner);
    owner.terminate();
    await().atMost(Duration.ofMinutes(1)).until(threads::isShutdown);

    member.terminate();

    assertThat(member.getWhenTerminated()).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void workFromOtherThreadsRunsWhileEveryThreadKeepsItselfBusy() throws Exception {
    ActorSystem<Void> system =
        ActorSystemFactory.startLocal(SettingsLoader.defaults(), Optional.empty());
    Executor dispatcher = system.executionContext();
    int threads = Math.max(2, Runtime.getRuntime().availableProcessors());
    Phaser allBusy = new Phaser(threads + 1);
    CompletableFuture<Boolean> fromOutside = new CompletableFuture<>();
    try {
      for (int i = 0; i < threads; i++) {
        dispatcher.execute(
            () -> {
              allBusy.arrive();
              while (allBusy.getPhase() == 0) {
                Thread.onSpinWait();
              }
              resubmitUntil(fromOutside, dispatcher);
            });
      }
      allBusy.arriveAndAwaitAdvance();

      dispatcher.execute(() -> fromOutside.complete(true));

      assertThat(fromOutside).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      fromOutside.complete(false);
      system.terminate();
    }
  }

  /** Does what an actor with a full mailbox does. Twice, so that a stolen task leaves one. */
  private static void resubmitUntil(CompletableFuture<?> end, Executor dispatcher) {
    class Busy implements Runnable {
      @Override
      public void run() {
        if (!end.isDone()) {
          dispatcher.execute(this);
        }
      }
    }
    dispatcher.execute(new Busy());
    dispatcher.execute(new Busy());
  }

  private static WeakReference<?> resolveAndTerminate() throws Exception {
    ActorSystem<Void> member =
        ActorSystemFactory.startMember(SettingsLoader.defaults(), Optional.empty(), OWNER.system());
    ActorRefResolver resolver = ActorRefResolver.get(member);
    assertThat(resolver.resolveActorRef(resolver.toSerializationFormat(member)).path().name())
        .isEqualTo("user");
    member.terminate();
    member.getWhenTerminated().toCompletableFuture().get();
    return new WeakReference<>(member.classicSystem());
  }

  /** Each tick wakes a thread, even on an idle node. */
  @Test
  void theClusterUsesOnlyTheLowFrequencySystemScheduler() throws Exception {
    ActorSystem<Void> system =
        ActorSystemFactory.startMember(SettingsLoader.defaults(), Optional.empty(), OWNER.system());
    try {
      assertThat(Cluster.get(system).selfMember().address().system()).isEqualTo("staffetta");
      assertThat(Adapter.toClassic(system).scheduler().maxFrequency()).isLessThanOrEqualTo(20);
      assertThat(Thread.getAllStackTraces().keySet())
          .extracting(Thread::getName)
          .noneMatch(name -> name.contains("cluster-scheduler"));
    } finally {
      system.terminate();
    }
  }
}
