package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.account.JmapAccounts;
import dev.staffetta.jmap.push.PushSubscriptions;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.memory.MemoryAccountDataStore;
import dev.staffetta.ports.memory.MemoryGroupware;
import dev.staffetta.ports.memory.MemoryGroupwareStore;
import dev.staffetta.ports.memory.MemoryMailSystem;
import dev.staffetta.ports.memory.MemorySenderListStore;
import dev.staffetta.ports.memory.MemorySieveScriptStore;
import dev.staffetta.ports.memory.MemoryVacationSettingsStore;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Push to an account's devices when one push service does not respond. */
final class WebPushDispatcherTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");

  private final List<Consumer<EmailIndex.AccountStates>> followers = new ArrayList<>();
  private final Queue<Runnable> scheduledTasks = new ArrayDeque<>();
  private final List<String> sent = new ArrayList<>();
  private final Runnable end = desk().follow(ALICE);

  private WebPushDispatcher desk() {
    EmailIndex mails =
        (EmailIndex)
            Proxy.newProxyInstance(
                EmailIndex.class.getClassLoader(),
                new Class<?>[] {EmailIndex.class},
                (proxy, called, arguments) -> {
                  @SuppressWarnings("unchecked")
                  Consumer<EmailIndex.AccountStates> follower =
                      (Consumer<EmailIndex.AccountStates>) arguments[1];
                  followers.add(follower);
                  return (Runnable) () -> {};
                });
    MemoryMailSystem memory = new MemoryMailSystem();
    memory.addAccount(ALICE.address(), "secret");
    AccountDataStore accountData = new MemoryAccountDataStore();
    ObjectNode devices = JmapJson.object();
    for (String id : List.of("dead", "phone", "revoked")) {
      devices
          .putObject(id)
          .put("id", id)
          .put("expires", "2100-01-01T00:00:00Z")
          .put("code", "c")
          .put("verificationCode", "c");
    }
    // "dead" has no credential, as release 6960ab24 stored subscriptions.
    devices.withObjectProperty("phone").put("credential", Authority.OWN_PASSWORD);
    devices.withObjectProperty("revoked").put("credential", "a removed app password");
    accountData
        .update(ALICE, PushSubscriptions.CODEC, none -> new PushSubscriptions(devices))
        .toCompletableFuture()
        .join();
    JmapPorts ports =
        new JmapPorts(
            memory.accounts(),
            null,
            memory.directory(),
            null,
            mails,
            null,
            null,
            null,
            null,
            accountData,
            new MemorySieveScriptStore(),
            new MemoryVacationSettingsStore(),
            new MemorySenderListStore(),
            memory.sharing(),
            MemoryGroupware.of(new MemoryGroupwareStore(), memory.sharing(), accountData),
            null,
            anyAccount -> 0,
            JmapAccounts::restrict);
    return new WebPushDispatcher(
        ports,
        new AccountChangeFeeds(ports),
        this::send,
        (pause, next) -> scheduledTasks.add(next));
  }

  private CompletionStage<Integer> send(ObjectNode device, ObjectNode message) {
    sent.add(device.path("id").asText() + message.findValue("Email").asText());
    return CompletableFuture.completedStage(device.path("id").asText().equals("dead") ? 503 : 201);
  }

  private void change(String state) {
    followers.forEach(follower -> follower.accept(new EmailIndex.AccountStates(state, "0", "0")));
  }

  @Test
  void anUnresponsivePushServiceDoesNotDelayOtherSubscriptions() {
    change("1");
    assertThat(sent).containsExactlyInAnyOrder("dead1", "phone1");
    Runnable trying = scheduledTasks.remove();
    scheduledTasks.remove().run();
    change("2");
    assertThat(sent).hasSize(3).endsWith("phone2");
    scheduledTasks.remove().run();
    trying.run();
    assertThat(sent).hasSize(4).endsWith("dead2");
  }

  @Test
  void nothingIsPushedForARevokedCredential() {
    change("1");
    assertThat(sent).contains("phone1").doesNotContain("revoked1");
  }

  @Test
  void nothingIsPushedAfterLeadershipIsLost() {
    change("1");
    end.run();
    for (int i = 0; i < 9 && !scheduledTasks.isEmpty(); i++) {
      scheduledTasks.remove().run();
    }
    assertThat(sent).hasSize(2);
  }
}
