package dev.staffetta.store.accountdata;

import dev.staffetta.model.AccountId;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task for each account that has a note of a given name, on the node that leads its
 * partition. The task starts once both the note and the leadership are there, and stops when either
 * is gone.
 */
final class NoteTaskSupervisor {
  private static final Logger log = LoggerFactory.getLogger(NoteTaskSupervisor.class);

  /** So late at most something begins, also after a node has died. */
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private record TaskKey(String name, AccountId account) {}

  private final Store store;
  private final Map<String, Function<AccountId, Runnable>> beginnings = new ConcurrentHashMap<>();

  /** What runs here, with its end. */
  private final Map<TaskKey, Runnable> running = new ConcurrentHashMap<>();

  NoteTaskSupervisor(Store store) {
    this.store = store;
  }

  void start(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, this::look, system.executionContext());
  }

  void whileThere(String name, Function<AccountId, Runnable> begin) {
    beginnings.put(name, begin);
  }

  private void look() {
    for (String name : beginnings.keySet()) {
      for (int partition = 0; partition < store.partitions(); partition++) {
        int here = partition;
        if (store.leads(here)) {
          store
              .read(here, reader -> accounts(reader, name))
              .whenComplete(
                  (accounts, failure) -> {
                    if (failure == null) {
                      compare(here, name, accounts);
                    } else {
                      log.debug("Cannot scan partition {} for pending tasks now", here, failure);
                    }
                  });
        } else {
          compare(here, name, Set.of());
        }
      }
    }
  }

  private static Set<AccountId> accounts(ReplicaReader reader, String name) {
    Set<AccountId> accounts = new HashSet<>();
    try (KeyValueScan scan = reader.scan(StoreKeys.accountsWithNote(name))) {
      scan.forEachRemaining(
          pair -> accounts.add(AccountId.ofKey(StoreKeys.accountWithNote(pair.key()))));
    }
    return accounts;
  }

  private synchronized void compare(int partition, String name, Set<AccountId> there) {
    running
        .keySet()
        .forEach(
            one -> {
              if (one.name().equals(name)
                  && store.partitionOf(one.account().key()) == partition
                  && !there.contains(one.account())) {
                running.remove(one).run();
              }
            });
    for (AccountId account : there) {
      running.computeIfAbsent(
          new TaskKey(name, account), begun -> beginnings.get(name).apply(account));
    }
  }
}
