package dev.staffetta.emailindex;

import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.sharding.ClusterTopic;
import dev.staffetta.store.accountdata.StoredAccountNoteStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;

/**
 * Account notes whose changes, such as the sending of a delayed message, are broadcast to all
 * nodes. A node that is unreachable at that moment misses the broadcast. Thread-safe.
 */
public final class AccountDataBroadcast implements AccountDataStore {
  private static final String TOPIC = "notes";

  private final StoredAccountNoteStore notes;
  private final Map<AccountId, Set<Runnable>> followers = new ConcurrentHashMap<>();
  private final ClusterTopic<AccountNoteChanged> everywhere;

  /** There is one of a node. */
  public AccountDataBroadcast(ActorSystem<?> system, StoredAccountNoteStore notes) {
    this.notes = notes;
    this.everywhere =
        new ClusterTopic<>(
            system,
            AccountNoteChanged.class,
            TOPIC,
            changed -> followers.getOrDefault(changed.account(), Set.of()).forEach(Runnable::run));
    ClusterMembership.of(system)
        .onRejoin(() -> followers.values().forEach(ofAccount -> ofAccount.forEach(Runnable::run)));
  }

  /**
   * Notifies an account's subscribers on all nodes of a change that is no note, such as an alias.
   */
  public void announce(AccountId account) {
    everywhere.publish(new AccountNoteChanged(account));
  }

  @Override
  public CompletionStage<Optional<ByteString>> read(AccountId account, String name) {
    return notes.read(account, name);
  }

  @Override
  public <R> CompletionStage<R> change(
      AccountId account, String name, Function<Optional<ByteString>, Change<R>> change) {
    return notes
        .change(account, name, change)
        .thenApply(
            answer -> {
              announce(account);
              return answer;
            });
  }

  @Override
  public Duration clockLead() {
    return notes.clockLead();
  }

  @Override
  public void onDue(String name, Function<AccountId, CompletionStage<Void>> look) {
    notes.whenDue(name, look);
  }

  @Override
  public void runWhilePresent(String name, Function<AccountId, Runnable> begin) {
    notes.whileThere(name, begin);
  }

  @Override
  public Runnable subscribe(AccountId account, Runnable changed) {
    followers.compute(
        account,
        (key, before) -> {
          Set<Runnable> all = before == null ? ConcurrentHashMap.newKeySet() : before;
          all.add(changed);
          return all;
        });
    return () ->
        followers.computeIfPresent(
            account,
            (key, all) -> {
              all.remove(changed);
              return all.isEmpty() ? null : all;
            });
  }
}
