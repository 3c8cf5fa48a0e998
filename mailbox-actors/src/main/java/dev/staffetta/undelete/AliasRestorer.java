package dev.staffetta.undelete;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases.Alias;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.store.table.Tables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Puts a restored account back into an alias or list, unless that address belongs to somebody else
 * now. Thread-safe.
 *
 * <p>An alias has no identity, and is deleted with its last member. So an existing alias counts as
 * the old one if it still has one of the old members. The members of a recreated alias are
 * recorded, so that accounts which were removed one by one can be restored in any order.
 */
public final class AliasRestorer {
  private final Tables tables;
  private final Directory directory;

  /** The result of restoring an alias. */
  public enum Outcome {
    CREATED,
    /** The alias exists, and has the members that were to join. */
    JOINED,
    /** The address now belongs to an account, or to an unrelated alias. */
    TAKEN
  }

  AliasRestorer(Tables tables, Directory directory) {
    this.tables = tables;
    this.directory = directory;
  }

  /** The hashes under which an alias's members are recorded. */
  public static Set<Long> fingerprints(Collection<MailAddress> members) {
    return members.stream()
        .map(member -> AccountId.fold(member.localPart()) + "@" + member.domain())
        .map(text -> Hashing.sha256().hashString(text, UTF_8).asLong())
        .collect(Collectors.toSet());
  }

  /** Finds the alias with exactly this address. */
  public CompletionStage<Optional<Alias>> find(MailAddress address) {
    return directory
        .listing()
        .aliases(
            DirectoryListing.Query.ALL
                .withDomain(address.domain())
                .withPrefix(address.localPart() + "@" + address.domain()))
        .thenApply(page -> page.items().stream().findFirst());
  }

  /**
   * Recreates an alias, or adds members to it. Idempotent.
   *
   * @param ifMissing the alias to create if there is none
   * @param joining the targets to add if it exists
   * @param members the {@link #fingerprints} of all its old targets
   */
  public CompletionStage<Outcome> restore(
      Alias ifMissing, List<MailAddress> joining, Set<Long> members) {
    return find(ifMissing.address())
        .thenCompose(
            found ->
                found.isPresent()
                    ? join(found.get(), joining, members)
                    : create(ifMissing, members));
  }

  /**
   * Restores a permitted sender of a list. Returns false if the list is gone, is open to anyone,
   * has none of its old members, or has the maximum number of senders.
   */
  public CompletionStage<Boolean> restoreSender(
      MailAddress list, MailAddress sender, Set<Long> members) {
    return find(list)
        .thenCompose(
            found -> {
              Optional<ListPolicy> policy =
                  found
                      .filter(
                          alias -> !Collections.disjoint(fingerprints(alias.targets()), members))
                      .map(Alias::policy)
                      .filter(ListPolicy::isRestricted);
              if (policy.isEmpty() || policy.get().senders().contains(sender)) {
                return CompletableFuture.completedStage(policy.isPresent());
              }
              List<MailAddress> senders = new ArrayList<>(policy.get().senders());
              senders.add(sender);
              return senders.size() > ListPolicy.MAX_SENDERS
                  ? CompletableFuture.completedStage(false)
                  : directory
                      .setListPolicy(list, List.of(), policy.get().withSenders(senders))
                      .thenApply(done -> true);
            });
  }

  private CompletionStage<Outcome> create(Alias alias, Set<Long> members) {
    return tables
        .transaction()
        .put(UndeleteTables.RESTORED_ALIASES, alias.address(), members)
        .commit()
        .thenCompose(
            written ->
                Refusal.unless(Refusal.Code.ALREADYEXISTS, add(alias).thenApply(done -> true)))
        .thenApply(added -> added.isPresent() ? Outcome.CREATED : Outcome.TAKEN);
  }

  private CompletionStage<Void> add(Alias alias) {
    return alias
        .list()
        .map(policy -> directory.setListPolicy(alias.address(), alias.targets(), policy))
        .orElseGet(() -> directory.addAlias(alias.address(), alias.targets()));
  }

  private CompletionStage<Outcome> join(Alias alias, List<MailAddress> joining, Set<Long> members) {
    Set<Long> present = fingerprints(alias.targets());
    if (present.containsAll(fingerprints(joining))) {
      return CompletableFuture.completedStage(Outcome.JOINED);
    }
    return recordedMembers(alias.address())
        .thenCompose(
            recorded -> {
              Set<Long> known =
                  recorded.containsAll(fingerprints(joining))
                      ? Sets.union(members, recorded)
                      : members;
              return Sets.intersection(present, known).isEmpty()
                  ? CompletableFuture.completedStage(Outcome.TAKEN)
                  : directory
                      .extendAlias(alias.address(), joining)
                      .thenApply(now -> Outcome.JOINED);
            });
  }

  private CompletionStage<Set<Long>> recordedMembers(MailAddress alias) {
    return tables
        .find(UndeleteTables.RESTORED_ALIASES, alias)
        .thenApply(members -> members.orElse(Set.of()));
  }
}
