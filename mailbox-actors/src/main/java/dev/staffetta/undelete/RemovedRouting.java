package dev.staffetta.undelete;

import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount.Membership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Saves and restores a removed account's forwarding, and its place in the aliases, lists and
 * forwards of its own domain. Those of other domains are left to their administrators. Thread-safe.
 */
record RemovedRouting(Directory directory, AliasRestorer aliases, RemovedForwarders forwarders) {
  /** This limit and the next keep the record of a removal small. */
  private static final int MAX_ALIASES = 1000;

  private static final int MAX_RECORD_BYTES = 128 << 10;

  /** The holder saved for an address in the account's domain that was an alias, or unassigned. */
  private static final String NO_ACCOUNT = "";

  CompletionStage<Void> save(AccountId account, RemovedAccount.Builder record) {
    DirectoryListing.Query query = DirectoryListing.Query.ALL.withDomain(account.domain());
    return directory
        .listing()
        .forwards(query.withPrefix(account.address()).withLimit(1))
        .thenAccept(
            page ->
                page.items().stream()
                    .filter(forward -> forward.account().address().equals(account.address()))
                    .forEach(
                        forward -> {
                          forward.targets().forEach(to -> record.addForwardTargets(text(to)));
                          record.setForwardKeepsCopy(forward.keepsCopy());
                        }))
        .thenCompose(done -> separateNames(account))
        .thenCompose(
            others -> {
              Predicate<MailAddress> isOwn =
                  target ->
                      isAddressOf(account, target)
                          && !others.contains(AccountId.fold(target.localPart()));
              return saveAliases(isOwn, query, record)
                  .thenCompose(done -> forwarders.save(account, isOwn, record))
                  .thenCompose(done -> saveHolders(account, isOwn, record));
            });
  }

  /** Restores the routing, and returns descriptions of what could not be restored. Idempotent. */
  CompletionStage<List<String>> restore(AccountId account, RemovedAccount record) {
    List<String> omissions = new ArrayList<>();
    if (record.getHasMoreAliases()) {
      omissions.add("further aliases or forwards, which were too many to be kept");
    }
    return restoreForward(account, record, omissions)
        .thenCompose(
            done ->
                Stages.each(
                    record.getAliasesList(),
                    name -> {
                      MailAddress alias = new MailAddress(name, account.domain());
                      return omitIfRefused(
                          "the alias " + alias,
                          restoreAlias(alias, account, record, omissions),
                          omissions);
                    }))
        .thenCompose(
            done ->
                Stages.each(
                    record.getSenderOfList(),
                    name -> restoreSender(name, account, record, omissions)))
        .thenCompose(
            done ->
                Stages.each(
                    record.getForwardersList(),
                    saved ->
                        omitIfRefused(
                            RemovedForwarders.describe(saved),
                            forwarders.restore(saved, account),
                            omissions)))
        .thenApply(done -> omissions);
  }

  /**
   * Describes what is not restored when an account comes back under another address, or to another
   * tenant.
   */
  static List<String> describe(RemovedAccount record) {
    String domain = new AccountId(record.getAddress()).domain();
    return Streams.concat(
            record.getForwardTargetsList().stream().map(to -> "the forwarding to " + to),
            record.getForwardersList().stream().map(RemovedForwarders::describe),
            record.getAliasesList().stream().map(name -> "the alias " + name + "@" + domain),
            record.getSenderOfList().stream()
                .map(name -> "the right to post to " + name + "@" + domain))
        .toList();
  }

  /** The local parts of accounts and aliases that look like subaddresses of an account. */
  private CompletionStage<Set<String>> separateNames(AccountId account) {
    DirectoryListing.Query query =
        DirectoryListing.Query.ALL
            .withDomain(account.domain())
            .withPrefix(account.localPart() + "+");
    return directory
        .listing()
        .accounts(query)
        .thenCombine(
            directory.listing().aliases(query),
            (accounts, named) -> {
              Set<String> names = new HashSet<>(accounts.map(AccountId::localPart).items());
              named.items().forEach(alias -> names.add(alias.address().localPart()));
              return names;
            });
  }

  private CompletionStage<Void> saveAliases(
      Predicate<MailAddress> isOwn, DirectoryListing.Query first, RemovedAccount.Builder record) {
    return Stages.repeat(
        first,
        query ->
            directory
                .listing()
                .aliases(query)
                .thenApply(
                    page -> {
                      page.items().forEach(alias -> saveAlias(isOwn, alias, record));
                      return page.next().map(query::withAfter);
                    }));
  }

  private static void saveAlias(
      Predicate<MailAddress> isOwn, Aliases.Alias alias, RemovedAccount.Builder record) {
    List<String> ownTargets =
        alias.targets().stream().filter(isOwn).map(RemovedRouting::text).toList();
    boolean isSender = alias.policy().senders().stream().anyMatch(isOwn);
    if (ownTargets.isEmpty() && !isSender) {
      return;
    }
    if (!admitsMore(record)) {
      return;
    }
    Membership.Builder membership =
        Membership.newBuilder()
            .addAllTargets(ownTargets)
            .addAllMembers(AliasRestorer.fingerprints(alias.targets()));
    alias
        .list()
        .ifPresent(
            policy ->
                membership
                    .getListBuilder()
                    .setPosting(policy.posting().word())
                    .addAllSenders(policy.senders().stream().map(RemovedRouting::text).toList())
                    .setAddsListId(policy.addsListId())
                    .setName(policy.name())
                    .setRewritesFrom(policy.rewritesFrom()));
    String name = alias.address().localPart();
    record.putMemberships(name, membership.build());
    if (!ownTargets.isEmpty()) {
      record.addAliases(name);
    }
    if (isSender) {
      record.addSenderOf(name);
    }
  }

  /** Whether the record can take one more alias or forward. If not, notes that some are missing. */
  static boolean admitsMore(RemovedAccount.Builder record) {
    boolean isFull =
        record.getMembershipsCount() + record.getForwardersCount() >= MAX_ALIASES
            || record.build().getSerializedSize() > MAX_RECORD_BYTES;
    record.setHasMoreAliases(record.getHasMoreAliases() || isFull);
    return !isFull;
  }

  private static boolean isAddressOf(AccountId account, MailAddress target) {
    String name = AccountId.fold(target.localPart());
    return target.domain().equals(account.domain())
        && (name.equals(account.localPart()) || name.startsWith(account.localPart() + "+"));
  }

  private CompletionStage<Void> saveHolders(
      AccountId account, Predicate<MailAddress> isOwn, RemovedAccount.Builder record) {
    Set<String> named = new HashSet<>(record.getForwardTargetsList());
    record
        .getMembershipsMap()
        .values()
        .forEach(membership -> named.addAll(membership.getList().getSendersList()));
    named.removeIf(text -> isOwn.test(address(text)));
    return Stages.each(named, text -> saveHolder(address(text), account.domain(), record));
  }

  /** The holder of a plus-address is saved under the address without its detail. */
  private CompletionStage<Void> saveHolder(
      MailAddress address, String ownDomain, RemovedAccount.Builder record) {
    return directory
        .findAccount(address)
        .thenCombine(aliases.find(address), Map::entry)
        .thenCompose(
            found -> {
              Optional<AccountId> holder = found.getKey();
              MailAddress plain = withoutDetail(address);
              if (holder.isPresent()) {
                record.putHolders(text(address), holder.get().key());
              } else if (found.getValue().isEmpty() && !plain.equals(address)) {
                return saveHolder(plain, ownDomain, record);
              } else if (address.domain().equals(ownDomain)) {
                record.putHolders(text(address), NO_ACCOUNT);
              }
              return Stages.done();
            });
  }

  private CompletionStage<Void> restoreForward(
      AccountId account, RemovedAccount record, List<String> omissions) {
    return currentAddresses(record.getForwardTargetsList(), record, "the forwarding to ", omissions)
        .thenCompose(
            targets ->
                targets.isEmpty()
                    ? Stages.done()
                    : omitIfRefused(
                        "the forwarding",
                        directory.restoreForward(
                            new Aliases.Forward(account, targets, record.getForwardKeepsCopy())),
                        omissions));
  }

  private CompletionStage<?> restoreAlias(
      MailAddress alias, AccountId account, RemovedAccount record, List<String> omissions) {
    if (!record.containsMemberships(alias.localPart())) {
      // Release 0.2.0 saved only the name.
      return directory.extendAlias(alias, List.of(account.mailAddress()));
    }
    Membership saved = record.getMembershipsOrThrow(alias.localPart());
    List<MailAddress> ownTargets =
        saved.getTargetsList().stream().map(RemovedRouting::address).toList();
    List<String> lostSenders = new ArrayList<>();
    return currentAddresses(
            saved.getList().getSendersList(),
            record,
            "in the list " + alias + ", the sender ",
            lostSenders)
        .thenCompose(
            senders ->
                aliases.restore(
                    new Aliases.Alias(alias, ownTargets, policy(saved, senders)),
                    ownTargets,
                    Set.copyOf(saved.getMembersList())))
        .thenAccept(
            outcome -> {
              if (outcome == AliasRestorer.Outcome.TAKEN) {
                omissions.add("the alias " + alias + ": its address is somebody else's now");
              } else if (outcome == AliasRestorer.Outcome.CREATED) {
                omissions.addAll(lostSenders);
              }
            });
  }

  private CompletionStage<Void> restoreSender(
      String name, AccountId account, RemovedAccount record, List<String> omissions) {
    MailAddress list = new MailAddress(name, account.domain());
    Membership saved = record.getMembershipsOrDefault(name, Membership.getDefaultInstance());
    String description = "the right to post to " + list;
    return omitIfRefused(
        description,
        aliases
            .restoreSender(list, account.mailAddress(), Set.copyOf(saved.getMembersList()))
            .thenAccept(
                isNamed -> {
                  if (!isNamed) {
                    omissions.add(description + ": the list is gone, or has changed");
                  }
                }),
        omissions);
  }

  private static Optional<ListPolicy> policy(Membership saved, List<MailAddress> senders) {
    if (!saved.hasList()) {
      return Optional.empty();
    }
    RemovedAccount.ListPolicy list = saved.getList();
    return Optional.of(
        new ListPolicy(
            ListPolicy.Posting.parse(list.getPosting()),
            senders,
            list.getAddsListId(),
            list.getName(),
            list.getRewritesFrom()));
  }

  /**
   * Maps saved addresses to current ones. An account's address follows a rename, and never passes
   * to a later holder.
   */
  private CompletionStage<List<MailAddress>> currentAddresses(
      List<String> saved, RemovedAccount record, String description, List<String> omissions) {
    List<MailAddress> found = new ArrayList<>();
    return Stages.each(
            saved,
            text ->
                currentAddresses(text, record)
                    .thenAccept(
                        now ->
                            now.ifPresentOrElse(
                                found::add,
                                () ->
                                    omissions.add(
                                        description
                                            + text
                                            + ": it is gone, or somebody else's now"))))
        .thenApply(done -> found);
  }

  private CompletionStage<Optional<MailAddress>> currentAddresses(
      String text, RemovedAccount record) {
    MailAddress old = address(text);
    MailAddress held = record.containsHolders(text) ? old : withoutDetail(old);
    if (!record.containsHolders(text(held))) {
      return CompletableFuture.completedStage(Optional.of(old));
    }
    String key = record.getHoldersOrThrow(text(held));
    if (key.equals(NO_ACCOUNT)) {
      return directory
          .findAccount(held)
          .thenApply(found -> Optional.of(old).filter(same -> found.isEmpty()));
    }
    String detail = old.localPart().substring(held.localPart().length());
    AccountId holder = new AccountId(text(held), key);
    return directory
        .withCurrentAddress(holder)
        .thenCompose(renamed -> directory.findAccount(renamed.mailAddress()))
        .thenApply(
            found ->
                found
                    .filter(holder::equals)
                    .map(now -> new MailAddress(now.localPart() + detail, now.domain())));
  }

  private static MailAddress withoutDetail(MailAddress address) {
    int plus = address.localPart().indexOf('+');
    return plus > 0
        ? new MailAddress(address.localPart().substring(0, plus), address.domain())
        : address;
  }

  /**
   * Records a permanent refusal of a change as an omission: a limit may have been reached since, or
   * a target may be gone.
   */
  private static CompletionStage<Void> omitIfRefused(
      String description, CompletionStage<?> change, List<String> omissions) {
    return change.handle(
        (done, failure) -> {
          if (failure != null) {
            Refusal refusal = Refusal.of(failure);
            if (refusal.code() == Refusal.Code.UNAVAILABLE) {
              throw refusal;
            }
            omissions.add(description + ": " + refusal.getMessage());
          }
          return null;
        });
  }

  static String text(MailAddress address) {
    return address.localPart() + "@" + address.domain();
  }

  static MailAddress address(String text) {
    int at = text.lastIndexOf('@');
    return new MailAddress(text.substring(0, at), text.substring(at + 1));
  }
}
