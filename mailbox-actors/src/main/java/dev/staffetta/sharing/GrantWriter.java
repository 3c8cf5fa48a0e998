package dev.staffetta.sharing;

import dev.staffetta.account.auth.AccountLocator.LocatedAccount;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Sharing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes the grant of one account to another. Thread-safe.
 *
 * <p>The write to the owner's record is the one that counts. Before it, the grantee's index gets
 * the owner, both records get an incarnation, and both accounts are seen to exist. A crash at any
 * point leaves the old grant or the new one. An account that is erased later takes its incarnation
 * with it, and the grant ends.
 */
record GrantWriter(
    SharingRecordStore records, GranteeIndex index, Principals principals, Folders folders) {

  /**
   * A change of a grant.
   *
   * @param owner the owner, with its current address
   * @param check sees the owner's record within the atomic change, and may refuse
   * @param ifDomainsDiffer the refusal to add rights where the domains may not share
   */
  record Request(
      AccountId owner,
      AccountId grantee,
      UnaryOperator<Access> edit,
      Consumer<SharingRecord> check,
      Refusal ifDomainsDiffer) {}

  /** A grant before and after a change. */
  record Result(Access before, Access after) {}

  /**
   * The records that a change builds on.
   *
   * @param mayAdd whether the preparations for adding rights are done
   */
  private record Basis(SharingRecord ownerRecord, SharingRecord granteeRecord, boolean mayAdd) {}

  CompletionStage<Result> write(Request request) {
    return records
        .current(request.owner())
        .thenCombine(
            records.current(request.grantee()),
            (ownerRecord, granteeRecord) -> new Basis(ownerRecord, granteeRecord, false))
        .thenCompose(basis -> prepare(request, basis))
        .thenCompose(
            basis ->
                records
                    .change(
                        request.owner(), record -> apply(request, basis, record), !basis.mayAdd())
                    .thenCompose(changed -> finish(request, basis, changed)));
  }

  /** Refuses a record that has grown beyond a limit. */
  static SharingRecord withinLimits(SharingRecord record) {
    if (record.grantees().size() > Sharing.MAX_GRANTEES) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "an account can be shared with at most " + Sharing.MAX_GRANTEES + " others");
    }
    if (record.folderGrantCount() > Sharing.MAX_FOLDER_GRANTS) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "an account can have at most " + Sharing.MAX_FOLDER_GRANTS + " grants of single folders");
    }
    return record;
  }

  private CompletionStage<Basis> prepare(Request request, Basis basis) {
    request.check().accept(basis.ownerRecord());
    Access before = grant(request, basis, basis.ownerRecord());
    if (!addsRights(before, request.edit().apply(before))) {
      return CompletableFuture.completedStage(basis);
    }
    return requireAllowed(request)
        .thenCompose(allowed -> removedGranteesIfFull(basis.ownerRecord(), request.grantee()))
        .thenCompose(
            removed ->
                records.change(
                    request.owner(), current -> current.created().withoutGrantees(removed)))
        .thenCompose(
            ownerRecord ->
                index
                    .add(request.owner(), request.grantee(), basis.granteeRecord())
                    .thenApply(
                        granteeRecord -> new Basis(ownerRecord.after(), granteeRecord, true)))
        .thenCompose(
            prepared ->
                folders
                    .tree(request.owner())
                    .thenCombine(folders.tree(request.grantee()), (one, other) -> prepared));
  }

  private CompletionStage<Void> requireAllowed(Request request) {
    return principals
        .locate(request.grantee())
        .thenApply(
            found ->
                found
                    .map(LocatedAccount::account)
                    .orElseThrow(() -> Principals.noAccount(request.grantee())))
        .thenCompose(grantee -> principals.mayShare(request.owner(), grantee))
        .thenAccept(
            isAllowed -> {
              if (!isAllowed) {
                throw request.ifDomainsDiffer();
              }
            });
  }

  /** Grants to removed accounts are kept for an undelete, until their room is needed. */
  private CompletionStage<List<AccountId>> removedGranteesIfFull(
      SharingRecord record, AccountId grantee) {
    boolean isFull =
        record.folderGrantCount() >= Sharing.MAX_FOLDER_GRANTS
            || (!record.hasGrantee(grantee) && record.grantees().size() >= Sharing.MAX_GRANTEES);
    return Stages.mapInBatches(
            isFull ? record.grantees() : List.of(),
            user ->
                principals
                    .locate(user)
                    .thenApply(found -> Optional.of(user).filter(any -> found.isEmpty())))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private static SharingRecord apply(Request request, Basis basis, SharingRecord record) {
    request.check().accept(record);
    Access before = grant(request, basis, record);
    Access after = request.edit().apply(before);
    if (after.equals(before)) {
      return record;
    }
    if (!addsRights(before, after)) {
      return record.withGrant(after, basis.granteeRecord());
    }
    if (!basis.mayAdd() || record.incarnation() != basis.ownerRecord().incarnation()) {
      throw new Refusal(Refusal.Code.UNAVAILABLE, "the grant was changed meanwhile; try again");
    }
    return withinLimits(record.withGrant(after, basis.granteeRecord()));
  }

  private CompletionStage<Result> finish(
      Request request, Basis basis, SharingRecordStore.Changed changed) {
    Result result =
        new Result(grant(request, basis, changed.before()), grant(request, basis, changed.after()));
    // A revocation has succeeded even if the grantee's partition cannot be written.
    CompletionStage<?> indexed =
        result.after().isEmpty()
            ? index.removeIfUnused(request.owner(), request.grantee()).exceptionally(stale -> null)
            : index.confirm(request.owner(), request.grantee(), basis.granteeRecord());
    return indexed.thenApply(done -> result);
  }

  private static Access grant(Request request, Basis basis, SharingRecord record) {
    return record.grantTo(request.owner(), request.grantee(), basis.granteeRecord());
  }

  private static boolean addsRights(Access before, Access after) {
    return (after.maySendAs() && !before.maySendAs())
        || !before.accountRights().has(after.accountRights())
        || after.folders().entrySet().stream()
            .anyMatch(folder -> !before.folderGrant(folder.getKey()).has(folder.getValue()));
  }
}
