package dev.staffetta.store.content;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides whether a content belongs to an account. The accounts of a partition share one key space
 * of contents, so that a content exists proves nothing.
 *
 * <p>An account owns what one of its mailboxes refers to. It also owns what it uploaded or
 * expunged, until the sweep after the grace time: clients build the next version of a draft from
 * the parts of the version that they have just destroyed.
 */
final class ContentOwnershipChecker {
  /** A mailbox's persistence id is this, its account, a slash and its number. */
  private static final String MAILBOX = "Mailbox|";

  private final Store store;
  private final ContentValueReader values;

  ContentOwnershipChecker(Store store, ContentValueReader values) {
    this.store = store;
    this.values = values;
  }

  /** The account of a mailbox; empty for any other entity. */
  static Optional<String> accountOf(String persistenceId) {
    return persistenceId.startsWith(MAILBOX)
        ? Optional.of(persistenceId.substring(MAILBOX.length(), persistenceId.lastIndexOf('/')))
        : Optional.empty();
  }

  /** The local replica may say yes; it may lag, so only the leader says no. */
  CompletionStage<Boolean> isOwner(int partition, AccountId account, ContentId content) {
    // In this order: an expunge replaces the first key with the second.
    List<byte[]> prefixes =
        List.of(
            StoreKeys.references(content, MAILBOX + account.key() + "/"),
            StoreKeys.holder(content, account.key()));
    return values
        .readLocal(partition, reader -> firstKeys(reader, prefixes))
        .thenCompose(
            local ->
                local.filter(keys -> proves(keys, account)).isPresent()
                    ? CompletableFuture.completedStage(true)
                    : currentKeys(partition, prefixes).thenApply(keys -> proves(keys, account)));
  }

  private CompletionStage<List<Optional<byte[]>>> currentKeys(
      int partition, List<byte[]> prefixes) {
    return store
        .firstKeysAtLeader(partition, prefixes)
        .thenCompose(
            keys ->
                keys.isEmpty()
                    ? afterBarrier(partition, prefixes)
                    : CompletableFuture.completedStage(keys));
  }

  /** During an upgrade, when the leader cannot answer the query. */
  private CompletionStage<List<Optional<byte[]>>> afterBarrier(
      int partition, List<byte[]> prefixes) {
    return store
        .barrier(partition)
        .thenCompose(caughtUp -> store.read(partition, reader -> firstKeys(reader, prefixes)));
  }

  private static List<Optional<byte[]>> firstKeys(ReplicaReader reader, List<byte[]> prefixes) {
    return prefixes.stream().map(reader::firstKey).toList();
  }

  private static boolean proves(List<Optional<byte[]>> keys, AccountId account) {
    Optional<String> referrer =
        keys.get(0).map(StoreKeys::ownerOf).flatMap(ContentOwnershipChecker::accountOf);
    return referrer.equals(Optional.of(account.key())) || keys.get(1).isPresent();
  }
}
