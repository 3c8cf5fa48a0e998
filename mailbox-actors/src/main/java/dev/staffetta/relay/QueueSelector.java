package dev.staffetta.relay;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Chooses the relay queue of a message: that of its destination's partition, or a spare while that
 * has no leader. A queue recognizes only its own duplicates, so every retry must go where the first
 * attempt went, even if that attempt seemed to fail. Thread-safe.
 */
public final class QueueSelector {
  private static final int MAX_REMEMBERED = 500;

  /** A line for each message, the latest last: a part of its item id, and its queue. */
  private static final AccountDataCodec<List<String>> CHOICES =
      AccountDataCodec.lines(AccountDataTypes.QUEUE_CHOICES);

  private final Store store;
  private final AccountDataStore accountData;
  private final BooleanSupplier mayUseSpares;

  public QueueSelector(Store store, AccountDataStore accountData, BooleanSupplier mayUseSpares) {
    this.store = store;
    this.accountData = accountData;
    this.mayUseSpares = mayUseSpares;
  }

  /** The destination's own queue, for a message whose retries share no memory. */
  public int home(String destination) {
    return store.partitionOf(destination);
  }

  /** The queue for a first attempt. The caller must remember it for all retries. */
  public CompletionStage<Integer> choose(String destination) {
    return mayUseSpares.getAsBoolean()
        ? store.outages().selfOrSpare(home(destination))
        : CompletableFuture.completedStage(home(destination));
  }

  /**
   * The queue for a message that any node may retry. The choice is stored with its account first.
   */
  public CompletionStage<Integer> chooseDurably(
      AccountId account, String destination, ContentId content) {
    if (!mayUseSpares.getAsBoolean()) {
      return CompletableFuture.completedStage(home(destination));
    }
    String prefix = Long.toHexString(QueueItem.idOf(content, destination).low()) + " ";
    return choose(destination)
        .thenCompose(
            chosen ->
                accountData.change(account, CHOICES, lines -> remember(lines, prefix, chosen)));
  }

  /** A retry moves its line to the end, so that newer messages do not push it out. */
  private AccountDataStore.Change<List<String>, Integer> remember(
      List<String> lines, String prefix, int chosen) {
    int queue =
        lines.stream()
            .filter(line -> line.startsWith(prefix))
            .map(line -> Integer.valueOf(line.substring(prefix.length())))
            // A restored cluster may have fewer partitions.
            .filter(earlier -> earlier < store.partitions())
            .findFirst()
            .orElse(chosen);
    List<String> kept = new ArrayList<>(lines);
    kept.removeIf(line -> line.startsWith(prefix));
    kept.add(prefix + queue);
    return AccountDataStore.Change.to(
        kept.subList(Math.max(0, kept.size() - MAX_REMEMBERED), kept.size()), queue);
  }
}
