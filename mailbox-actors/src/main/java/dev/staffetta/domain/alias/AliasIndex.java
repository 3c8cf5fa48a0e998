package dev.staffetta.domain.alias;

import static dev.staffetta.domain.alias.AliasTables.INDEX;

import dev.staffetta.async.Stages;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainDecisions;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.store.Store;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the aliases and forwards that lead to an address, and the lists that name it as a sender,
 * in any domain, without reading all domains. It is used to take a removed account out of them, so
 * that the next owner of its name gets none of their mail.
 *
 * <p>A key is written before the reference that it stands for and deleted after it. A crash may
 * therefore leave a key without a reference, which is harmless. Thread-safe.
 */
public final class AliasIndex {
  private static final Logger log = LoggerFactory.getLogger(AliasIndex.class);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Store store;
  private final Tables tables;
  private final DomainRequests domains;
  private final RecipientResolver recipients;
  private final AliasGrants grants;
  private final Materializer materializer;

  public AliasIndex(
      Store store,
      EntitySharding shards,
      RecipientResolver recipients,
      AliasGrants grants,
      Materializer materializer) {
    this.store = store;
    this.tables = new Tables(store);
    this.domains = new DomainRequests(shards);
    this.recipients = recipients;
    this.grants = grants;
    this.materializer = materializer;
  }

  /**
   * Records that a domain is about to refer to targets.
   *
   * @param isBackfill whether the references exist already, so that an unknown local target
   *     belonged to a removed account
   */
  public CompletionStage<Void> add(String domain, List<MailAddress> targets, boolean isBackfill) {
    return Source.from(targets)
        .mapAsync(
            16,
            target ->
                recipients
                    .resolve(target)
                    .thenCombine(
                        recipients.withoutAliasDomain(target),
                        (found, real) ->
                            keys(
                                domain,
                                target,
                                real.domain(),
                                isBackfill
                                    ? !(found instanceof AddressResolution.NoSuchDomain)
                                    : isNamed(found))))
        .mapConcat(keys -> keys)
        .grouped(1_000)
        .mapAsync(1, keys -> write(keys).thenApply(written -> keys))
        .run(materializer)
        .thenAccept(done -> {});
  }

  /**
   * Records that a list of a domain is about to name senders; {@code isOld} as for {@link #add}.
   */
  CompletionStage<Void> addSenders(String domain, ListPolicy policy, boolean isBackfill) {
    return add(
        domain,
        policy.senders().stream().filter(one -> !one.localPart().equals("*")).toList(),
        isBackfill);
  }

  /**
   * The index keys of a target, with and without its {@code +detail}.
   *
   * @param targetDomain the target's, or the one that it is an alias domain of
   */
  private static List<AliasIndexKey> keys(
      String domain, MailAddress target, String targetDomain, boolean isBound) {
    return Stream.of(target.localPart(), DomainDecisions.withoutDetail(target.localPart()))
        .distinct()
        .map(localPart -> new AccountId(localPart + "@" + targetDomain).address())
        .map(name -> new AliasIndexKey(name, isBound, domain, target))
        .toList();
  }

  /** Whether an address is an account or an alias of its own. */
  static boolean isNamed(AddressResolution found) {
    return found.owner().isPresent()
        || (found instanceof AddressResolution.Alias alias
            && alias.kind() == AddressResolution.Alias.Kind.NAMED);
  }

  private CompletionStage<Void> write(List<AliasIndexKey> keys) {
    Map<Integer, Transaction> batches = new HashMap<>();
    // Keeps a sweep that has read an earlier tenant's key from deleting this one.
    String version = Integer.toHexString(ThreadLocalRandom.current().nextInt());
    for (AliasIndexKey key : keys) {
      batches
          .computeIfAbsent(
              store.partitionOf(key.name()),
              partition -> tables.inPartition(partition).transaction())
          .put(INDEX, key, version);
    }
    return Stages.map(batches.values(), Transaction::commit).thenAccept(written -> {});
  }

  /** Records that a domain is about to refer to an account's future address. */
  public CompletionStage<Void> addBound(String domain, MailAddress target) {
    return write(keys(domain, target, target.domain(), true));
  }

  /**
   * Points all aliases and forwards that lead to a renamed account's old address at its new one, so
   * that they outlive the alias of the old address. A {@code +detail} is kept.
   */
  public CompletionStage<Void> retarget(AccountId from, AccountId to) {
    return recipients
        .resolve(from.mailAddress())
        .thenCompose(
            oldResolution ->
                forEachKey(
                    AliasTables.leadingTo(from.address()),
                    key -> {
                      String detail =
                          key.target()
                              .localPart()
                              .substring(
                                  Math.min(
                                      from.localPart().length(),
                                      key.target().localPart().length()));
                      MailAddress replacement =
                          new MailAddress(to.localPart() + detail, to.domain());
                      return ifResolvesAs(
                          key,
                          oldResolution,
                          () ->
                              carryOverGrants(key, from, replacement)
                                  .thenCompose(granted -> addBound(key.domain(), replacement))
                                  .thenCompose(
                                      indexed ->
                                          domains.<Boolean>ask(
                                              key.domain(),
                                              replyTo ->
                                                  new DomainCommand.ReplaceTarget(
                                                      key.target(), replacement, replyTo)))
                                  .thenAccept(existed -> {}));
                    }));
  }

  private CompletionStage<Void> carryOverGrants(
      AliasIndexKey key, AccountId account, MailAddress replacement) {
    if (replacement.domain().equals(key.domain())) {
      return DONE;
    }
    return domains
        .aliasesWithTarget(key.domain(), key.target())
        .thenCompose(
            aliases -> grants.carryOver(key.domain(), aliases, account, key.target(), replacement));
  }

  /**
   * Takes an account that is about to be removed out of all aliases and forwards, unless its
   * address stays as an alias, through which they go on working. The right to send as an alias of
   * another domain does not pass to the address's next holder.
   */
  public CompletionStage<Void> beforeRemoval(AccountId account) {
    return recipients
        .resolve(account.mailAddress())
        .thenCompose(
            found -> {
              if (!found.owner().equals(Optional.of(account))) {
                return DONE;
              }
              return staysAsAlias(found)
                  ? denyInOtherDomains(account, found)
                  : dropAll(AliasTables.leadingTo(account.address()), found);
            });
  }

  private CompletionStage<Void> denyInOtherDomains(AccountId account, AddressResolution found) {
    return tables.forEachPage(
        AliasTables.leadingTo(account.address()),
        1_000,
        rows ->
            Stages.each(
                rows.stream()
                    .map(Row::key)
                    .filter(key -> !key.domain().equals(account.domain()))
                    .toList(),
                key -> ifResolvesAs(key, found, () -> deny(key))));
  }

  private CompletionStage<Void> deny(AliasIndexKey key) {
    return domains
        .aliasesWithTarget(key.domain(), key.target())
        .thenCompose(aliases -> grants.deny(aliases, key.target()));
  }

  /** As {@code DomainDecisions.removeAccount} decides. */
  private static boolean staysAsAlias(AddressResolution found) {
    return found instanceof AddressResolution.Forwarded leaver
        && leaver.suspension().isPresent()
        && leaver.targets().stream().anyMatch(to -> to.domain().equals(leaver.account().domain()));
  }

  /**
   * Drops what still refers to an earlier owner of a new account's name: a removed alias, or an
   * account that was removed before there was an index or lost in a recovery. The cache may still
   * have that account, so the domain is asked.
   */
  public CompletionStage<Void> beforeCreation(AccountId account) {
    RowRange<AliasIndexKey, String> references = AliasTables.boundTo(account.address());
    return first(references)
        .thenCompose(
            key ->
                key.isEmpty()
                    ? DONE
                    : recipients
                        .askDomain(account)
                        .thenCompose(found -> isNamed(found) ? DONE : dropAll(references, found)));
  }

  private CompletionStage<Void> dropAll(
      RowRange<AliasIndexKey, String> references, AddressResolution accountResolution) {
    return forEachKey(
        references, key -> ifResolvesAs(key, accountResolution, () -> dropTarget(key)));
  }

  /** Handles each key, and then deletes it. */
  private CompletionStage<Void> forEachKey(
      RowRange<AliasIndexKey, String> references,
      Function<AliasIndexKey, CompletionStage<Void>> handle) {
    return Source.repeat(NotUsed.getInstance())
        .mapAsync(
            1,
            again ->
                first(references)
                    .thenCompose(
                        key ->
                            key.isEmpty()
                                ? CompletableFuture.completedStage(false)
                                : handle
                                    .apply(key.get())
                                    .thenCompose(handled -> delete(key.get()))
                                    .thenApply(deleted -> true)))
        .takeWhile(hadOne -> hadOne)
        .run(materializer)
        .thenAccept(done -> {});
  }

  private CompletionStage<Optional<AliasIndexKey>> first(
      RowRange<AliasIndexKey, String> references) {
    return tables.scan(references, 1).thenApply(rows -> rows.stream().findFirst().map(Row::key));
  }

  /** A target with a {@code +detail} stays if it is an account or alias of its own. */
  private CompletionStage<Void> ifResolvesAs(
      AliasIndexKey key,
      AddressResolution accountResolution,
      Supplier<CompletionStage<Void>> change) {
    return recipients
        .resolve(key.target())
        .thenCompose(
            found -> found.equals(accountResolution) || !isNamed(found) ? change.get() : DONE);
  }

  private CompletionStage<Void> delete(AliasIndexKey key) {
    return tables.transaction().delete(INDEX, key).commit();
  }

  private CompletionStage<Void> dropTarget(AliasIndexKey key) {
    return domains
        .<Boolean>ask(key.domain(), replyTo -> new DomainCommand.DropTarget(key.target(), replyTo))
        .thenAccept(
            existed -> {
              if (existed) {
                log.info(
                    "Removed {} from the aliases, list senders and forwards of {}",
                    key.target(),
                    key.domain());
              }
            });
  }
}
