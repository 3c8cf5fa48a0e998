package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.deleted.Retention;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The records of removed accounts, and their index by address. Both are written before the removal,
 * the index first, so a reader checks that an entry has a record and that its account is not
 * active.
 */
record RemovalRecords(RecordStore records, Folders folders) {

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
    return records
        .get(domain, UndeleteKeys.domainGeneration(domain))
        .thenApply(StoredValues::counter);
  }

  CompletionStage<Boolean> add(AccountId account, RemovedAccount record) {
    WriteBatch.Builder index =
        WriteBatch.builder()
            .markFreesSpace()
            .put(UndeleteKeys.removedAccount(account), new byte[0]);
    return records
        .write(account.address(), index)
        .thenCompose(indexed -> put(WriteBatch.builder(), account, record));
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
    return records
        .write(account.key(), unchanged(removal).delete(UndeleteKeys.removal(account)))
        .thenCompose(
            isDeleted ->
                isDeleted
                    ? records.write(
                        account.address(),
                        WriteBatch.builder()
                            .markFreesSpace()
                            .delete(UndeleteKeys.removedAccount(account)))
                    : CompletableFuture.completedStage(false));
  }

  /** Finds the record under an account's key, with the address that the account had. */
  CompletionStage<Optional<Stored>> find(AccountId account) {
    return records
        .get(account.key(), UndeleteKeys.removal(account))
        .thenApply(
            value ->
                value
                    .map(bytes -> StoredValues.parse(RemovedAccount.parser(), bytes))
                    .map(record -> new Stored(account.withAddress(record.getAddress()), record)));
  }

  /** The removed accounts that had an address, newest first, including expired ones. */
  CompletionStage<List<Stored>> at(String address) {
    List<Stored> found = new ArrayList<>();
    return records
        .eachPage(
            address,
            KeyRange.beginningWith(UndeleteKeys.removedAccounts(address)),
            page ->
                Stages.each(
                    page,
                    pair ->
                        findRemoved(UndeleteKeys.removedAccountOf(pair.key()))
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

  private CompletionStage<Boolean> put(
      WriteBatch.Builder batch, AccountId account, RemovedAccount record) {
    batch.markFreesSpace().put(UndeleteKeys.removal(account), record.toByteArray());
    new DueTask(
            Instant.ofEpochMilli(record.getExpiresAt()),
            account.key(),
            DueTask.Kind.ERASE_ACCOUNT,
            "")
        .writeTo(batch);
    return records.write(account.key(), batch);
  }

  private static WriteBatch.Builder unchanged(Stored removal) {
    return WriteBatch.builder()
        .markFreesSpace()
        .requireEquals(UndeleteKeys.removal(removal.account()), removal.record().toByteArray());
  }
}
