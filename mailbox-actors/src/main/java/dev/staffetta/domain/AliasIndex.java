package dev.staffetta.domain;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.WriteBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the aliases and forwards that lead to an address, in any domain, without reading all
 * domains. With it a removed account leaves them, so that the next owner of its name gets none of
 * their mail.
 *
 * <p>A key is written before the reference that it stands for and deleted after it. A crash may so
 * leave a key without a reference, which is harmless. Thread-safe.
 */
final class AliasIndex {
  private static final Logger log = LoggerFactory.getLogger(AliasIndex.class);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Store store;
  private final EntitySharding shards;
  private final RecipientResolver recipients;
  private final Materializer materializer;

  AliasIndex(
      Store store, EntitySharding shards, RecipientResolver recipients, Materializer materializer) {
    this.store = store;
    this.shards = shards;
    this.recipients = recipients;
    this.materializer = materializer;
  }

  /**
   * Notes that a domain is about to refer to targets.
   *
   * @param isOld whether the references exist already, so that a local target which nobody has is
   *     that of a removed account
   */
  CompletionStage<Void> add(String domain, List<MailAddress> targets, boolean isOld) {
    return Source.from(targets)
        .mapAsync(
            16,
            target ->
                recipients
                    .resolve(target)
                    .thenApply(
                        found ->
                            keys(
                                domain,
                                target,
                                isOld
                                    ? !(found instanceof AddressResolution.NoSuchDomain)
                                    : isNamed(found))))
        .mapConcat(keys -> keys)
        .grouped(1_000)
        .mapAsync(1, keys -> write(keys).thenApply(written -> keys))
        .run(materializer)
        .thenAccept(done -> {});
  }

  /** Under the target itself, and under its name without a {@code +detail}. */
  private static List<AliasIndexKey> keys(String domain, MailAddress target, boolean isBound) {
    return Stream.of(target.localPart(), DomainDecisions.withoutDetail(target.localPart()))
        .distinct()
        .map(localPart -> new AccountId(localPart + "@" + target.domain()).address())
        .map(name -> new AliasIndexKey(name, isBound, domain, target))
        .toList();
  }

  private static boolean isNamed(AddressResolution found) {
    return owner(found).isPresent()
        || (found instanceof AddressResolution.Alias alias
            && alias.kind() == AddressResolution.Alias.Kind.NAMED);
  }

  private static Optional<AccountId> owner(AddressResolution found) {
    if (found instanceof AddressResolution.Forwarded forwarded) {
      return Optional.of(forwarded.account());
    }
    return found instanceof AddressResolution.Account account
        ? Optional.of(account.account())
        : Optional.empty();
  }

  private CompletionStage<Void> write(List<AliasIndexKey> keys) {
    Map<Integer, WriteBatch.Builder> batches = new HashMap<>();
    for (AliasIndexKey key : keys) {
      batches
          .computeIfAbsent(store.partitionOf(key.name()), partition -> WriteBatch.builder())
          .put(key.bytes(), new byte[0]);
    }
    return CompletableFuture.allOf(
        batches.entrySet().stream()
            .map(
                batch ->
                    store
                        .writeAtLeader(batch.getKey(), batch.getValue().build())
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Takes an account that is about to be removed out of all aliases and forwards. */
  CompletionStage<Void> beforeRemoval(AccountId account) {
    return recipients
        .resolve(address(account))
        .thenCompose(
            found ->
                owner(found).equals(Optional.of(account))
                    ? dropAll(account, AliasIndexKey.prefix(account.address()), found)
                    : DONE);
  }

  /**
   * Drops what still refers to an earlier owner of a new account's name: a removed alias, or an
   * account that was removed before there was an index.
   */
  CompletionStage<Void> beforeCreation(AccountId account) {
    byte[] prefix = AliasIndexKey.boundPrefix(account.address());
    return first(account, prefix)
        .thenCompose(
            key ->
                key.isEmpty()
                    ? DONE
                    : recipients
                        .resolve(address(account))
                        .thenCompose(
                            found -> isNamed(found) ? DONE : dropAll(account, prefix, found)));
  }

  private CompletionStage<Void> dropAll(
      AccountId account, byte[] prefix, AddressResolution ofAccount) {
    return Source.repeat(NotUsed.getInstance())
        .mapAsync(
            1,
            again ->
                first(account, prefix)
                    .thenCompose(
                        key ->
                            key.isEmpty()
                                ? CompletableFuture.completedStage(false)
                                : drop(key.get(), ofAccount).thenApply(dropped -> true)))
        .takeWhile(hadOne -> hadOne)
        .run(materializer)
        .thenAccept(done -> {});
  }

  private CompletionStage<Optional<AliasIndexKey>> first(AccountId account, byte[] prefix) {
    return store
        .firstKeysAtLeader(store.partitionOf(account.address()), List.of(prefix))
        .thenApply(
            keys -> keys.stream().flatMap(Optional::stream).findFirst().map(AliasIndexKey::parse));
  }

  /** A target with a {@code +detail} stays if it is an account or alias of its own. */
  private CompletionStage<Void> drop(AliasIndexKey key, AddressResolution ofAccount) {
    return recipients
        .resolve(key.target())
        .thenCompose(found -> found.equals(ofAccount) || !isNamed(found) ? dropTarget(key) : DONE)
        .thenCompose(
            done ->
                store.writeAtLeader(
                    store.partitionOf(key.name()),
                    WriteBatch.builder().markFreesSpace().delete(key.bytes()).build()));
  }

  private CompletionStage<Void> dropTarget(AliasIndexKey key) {
    return shards
        .<DomainCommand, Boolean>ask(
            shards.entity(ShardedDirectory.DOMAINS, key.domain()),
            replyTo -> new DomainCommand.DropTarget(key.target(), replyTo))
        .thenAccept(
            wasThere -> {
              if (wasThere) {
                log.info(
                    "Removed {} from the aliases and forwards of {}", key.target(), key.domain());
              }
            });
  }

  private static MailAddress address(AccountId account) {
    return new MailAddress(account.localPart(), account.domain());
  }
}
