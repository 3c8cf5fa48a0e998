package dev.staffetta.limits;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.StoreKeys;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Reads account notes from this node's replica, where that saves a round trip.
 *
 * @param all for changes, and for reads that must be current
 */
public record RecentAccountData(Store store, AccountDataStore all) {
  /** The note as it was at most two seconds ago. */
  CompletionStage<Optional<ByteString>> read(AccountId account, String name) {
    return store
        .readRecent(
            store.partitionOf(account.key()),
            replica -> replica.get(StoreKeys.note(account.key(), name)))
        .thenCompose(
            recent ->
                recent
                    .map(
                        read ->
                            CompletableFuture.completedStage(
                                read.value().map(ByteString::fromArrayUnsafe)))
                    .orElseGet(() -> all.read(account, name)));
  }
}
