package dev.staffetta.store.accountdata;

import dev.staffetta.model.AccountId;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the handlers of account notes that are due, in the partitions that this node leads. A note
 * stays due in the store until it has been handled, so if the node crashes first, the next leader
 * handles it.
 */
final class DueNoteScheduler {
  private static final Logger log = LoggerFactory.getLogger(DueNoteScheduler.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Of one partition at a time; the others wait for the next look. */
  private static final int MAX_NOTES_PER_POLL = 20;

  private final Store store;
  private final Clock clock;
  private final Map<String, Function<AccountId, CompletionStage<Void>>> looks;

  /** Partitions whose last look is not over. */
  private final Set<Integer> busy = ConcurrentHashMap.newKeySet();

  DueNoteScheduler(
      Store store, Clock clock, Map<String, Function<AccountId, CompletionStage<Void>>> looks) {
    this.store = store;
    this.clock = clock;
    this.looks = looks;
  }

  void start(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, this::look, system.executionContext());
  }

  private void look() {
    for (int partition = 0; partition < store.partitions(); partition++) {
      if (store.leads(partition) && busy.add(partition)) {
        int here = partition;
        look(here)
            .whenComplete(
                (done, failure) -> {
                  busy.remove(here);
                  if (failure != null) {
                    log.debug("Partition {}: due tasks postponed: {}", here, failure.toString());
                  }
                });
      }
    }
  }

  private CompletionStage<Void> look(int partition) {
    return store
        .read(partition, this::due)
        .thenCompose(
            due -> {
              CompletionStage<Void> all = CompletableFuture.completedStage(null);
              for (KeyValueScan.Pair mark : due) {
                CompletionStage<Void> one = look(partition, mark);
                all = all.thenCombine(one, (before, done) -> null);
              }
              return all;
            });
  }

  private List<KeyValueScan.Pair> due(ReplicaReader reader) {
    List<KeyValueScan.Pair> due = new ArrayList<>();
    try (KeyValueScan scan = reader.scan(StoreKeys.notesDueBefore(clock.instant()))) {
      while (scan.hasNext() && due.size() < MAX_NOTES_PER_POLL) {
        due.add(scan.next());
      }
    }
    return due;
  }

  private CompletionStage<Void> look(int partition, KeyValueScan.Pair mark) {
    String[] note = StoreKeys.dueNote(mark.key());
    Function<AccountId, CompletionStage<Void>> look = looks.get(note[1]);
    if (look == null) {
      // Nobody here knows such notes; a newer node may.
      return CompletableFuture.completedStage(null);
    }
    return look.apply(AccountId.ofKey(note[0]))
        .thenCompose(
            done ->
                store.write(
                    partition,
                    // Unless it has become due again at the same moment, for another change.
                    WriteBatch.builder()
                        .markFreesSpace()
                        .requireEquals(mark.key(), mark.value())
                        .delete(mark.key())
                        .build()))
        .exceptionally(
            failure -> {
              log.info("{} of {} could not be done, trying again", note[1], note[0], failure);
              return null;
            });
  }
}
