package dev.staffetta.undelete;

import static dev.staffetta.undelete.UndeleteTables.REMOVALS;
import static dev.staffetta.undelete.UndeleteTables.REMOVALS_BY_ADDRESS;
import static dev.staffetta.undelete.UndeleteTables.REMOVALS_BY_DOMAIN;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.deleted.Retention;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The records of removed accounts, and their indexes by address and by domain. All are written
 * before the removal, the indexes first, so a reader checks that an entry has a record and that its
 * account is not active.
 */
record RemovalRecords(Tables tables, Folders folders, BooleanSupplier indexesByDomain) {

  /** After this time the background job completes a removal that its command has not. */
  private static final Duration TAKEOVER_DELAY = Duration.ofMinutes(1);

  /** A record as it was read; updates fail if the stored record has changed since. */
  record Stored(AccountId account, RemovedAccount record) {
    Retention retention() {
      return Retention.ofMillis(record.getRemovedAt(), record.getExpiresAt());
    }

    String id() {
      return Long.toHexString(record.getRemovedAt());
    }
  }

  CompletionStage<Boolean> isActive(AccountId account) {
    return Refusal.unless(Refusal.Code.NONEXISTENT, folders.tree(account))
        .thenApply(Optional::isPresent);
  }

  CompletionStage<Long> domainGeneration(String domain) {
    return tables.generationOf(domain).thenApply(DomainGeneration::number);
  }

  CompletionStage<Boolean> add(AccountId account, RemovedAccount record) {
    Transaction change = UndeleteTables.schedule(tables.transaction(), takeover(account, record));
    return UndeleteTables.indexRemoval(tables, account)
        .thenCompose(
            indexed ->
                indexesByDomain.getAsBoolean()
                    ? tables
                        .transaction()
                        .put(
                            REMOVALS_BY_DOMAIN,
                            domainKey(new Stored(account, record)),
                            account.address())
                        .allowOnFullDisk()
                        .commit()
                    : Stages.done())
        .thenCompose(indexed -> put(change, account, record));
  }

  /** Replaces a record; returns empty if it has changed since it was read. */
  CompletionStage<Optional<Stored>> replace(Stored before, RemovedAccount record) {
    return put(unchanged(before), before.account(), record)
        .thenApply(
            isWritten -> Optional.of(new Stored(before.account(), record)).filter(s -> isWritten));
  }

  /** Deletes a record and its index entry. Its erasure task stays until it has nothing to do. */
  CompletionStage<Boolean> delete(Stored removal) {
    AccountId account = removal.account();
    return unchanged(removal)
        .delete(REMOVALS, account)
        .delete(DueTask.TABLE, takeover(account, removal.record()))
        .tryCommit()
        .thenCompose(
            isDeleted ->
                isDeleted
                    ? unindex(removal).thenApply(done -> true)
                    : CompletableFuture.completedStage(false));
  }

  /** Deletes the index entries, after which only the account's key leads to the record. */
  CompletionStage<Void> unindex(Stored removal) {
    return tables
        .transaction()
        .delete(REMOVALS_BY_ADDRESS, removal.account())
        .commit()
        .thenCompose(
            done ->
                indexesByDomain.getAsBoolean()
                    ? tables.transaction().delete(REMOVALS_BY_DOMAIN, domainKey(removal)).commit()
                    : Stages.done());
  }

  /** The first addresses of a domain that may have a removed account, in alphabetical order. */
  CompletionStage<List<String>> addressesIn(DomainGeneration domain, int limit) {
    return tables.values(REMOVALS_BY_DOMAIN.startingWith(domain.key("")), limit);
  }

  /** Finds the record under an account's key, with the address that the account had. */
  CompletionStage<Optional<Stored>> find(AccountId account) {
    return tables
        .find(REMOVALS, account)
        .thenApply(
            value ->
                value.map(record -> new Stored(account.withAddress(record.getAddress()), record)));
  }

  /** The removed accounts that had an address, newest first, including expired ones. */
  CompletionStage<List<Stored>> at(String address) {
    List<Stored> found = new ArrayList<>();
    return tables
        .forEachPage(
            REMOVALS_BY_ADDRESS.startingWith(out -> out.text(address)),
            UndeleteTables.PAGE_SIZE,
            page ->
                Stages.each(
                    page,
                    row ->
                        findRemoved(row.key())
                            .thenAccept(removal -> removal.ifPresent(found::add))))
        .thenApply(
            done ->
                found.stream()
                    .sorted(Comparator.comparingLong(removal -> -removal.record().getRemovedAt()))
                    .toList());
  }

  private CompletionStage<Optional<Stored>> findRemoved(AccountId account) {
    return isActive(account)
        .thenCompose(
            isActive ->
                isActive ? CompletableFuture.completedStage(Optional.empty()) : find(account))
        .thenApply(found -> found.filter(s -> s.account().address().equals(account.address())));
  }

  private static CompletionStage<Boolean> put(
      Transaction change, AccountId account, RemovedAccount record) {
    return UndeleteTables.schedule(
            change, task(account, Instant.ofEpochMilli(record.getExpiresAt())))
        .put(REMOVALS, account, record)
        .allowOnFullDisk()
        .tryCommit();
  }

  private static DomainKey domainKey(Stored removal) {
    AccountId account = removal.account();
    return new DomainGeneration(account.domain(), removal.record().getDomainGeneration())
        .key(account.address() + " " + account.key());
  }

  private static DueTask takeover(AccountId account, RemovedAccount record) {
    return task(account, Instant.ofEpochMilli(record.getRemovedAt()).plus(TAKEOVER_DELAY));
  }

  private static DueTask task(AccountId account, Instant due) {
    return new DueTask(due, account.key(), DueTask.Kind.ERASE_ACCOUNT, "");
  }

  private Transaction unchanged(Stored removal) {
    return tables
        .transaction()
        .require(REMOVALS.expecting(removal.account(), Optional.of(removal.record())));
  }
}
