package dev.staffetta.ports.groupware.records;

import com.google.common.collect.Lists;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.groupware.AccountChanges;
import dev.staffetta.ports.groupware.CollectionChanges;
import dev.staffetta.ports.groupware.CollectionId;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.Home;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.OutgoingRecord;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.ports.groupware.Slice;
import dev.staffetta.ports.groupware.StoredObject;
import dev.staffetta.ports.groupware.SyncToken;
import dev.staffetta.ports.groupware.WriteResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Implements {@link GroupwareStore} on a {@link RecordBackend}. Thread-safe. */
public class RecordGroupwareStore implements GroupwareStore {

  /** A client that has missed more deletions in an account syncs from the start. */
  public static final int MAX_TOMBSTONES = 20_000;

  private final RecordBackend backend;
  private final StoragePolicy policy;
  private final Maintenance maintenance;
  private final TransactionRunner transactions;
  private final OutgoingQueue outgoing;

  /**
   * @param executor starts a write that had to wait
   */
  public RecordGroupwareStore(
      RecordBackend backend, StoragePolicy policy, Executor executor, int maxTombstones) {
    this.backend = backend;
    this.policy = policy;
    this.maintenance = new Maintenance(maxTombstones);
    this.transactions = new TransactionRunner(backend, executor, maintenance);
    this.outgoing = new OutgoingQueue(transactions, policy);
  }

  @Override
  public CompletionStage<Home> home(AccountId account) {
    return transactions.begin(account).thenApply(Transaction::home);
  }

  @Override
  public CompletionStage<WriteResult> write(AccountId account, List<Edit> edits) {
    return CompletableFuture.completedStage(edits)
        .thenAccept(EditValidator::validate)
        .thenCompose(valid -> apply(account, edits));
  }

  private CompletionStage<WriteResult> apply(AccountId account, List<Edit> edits) {
    CompletionStage<Optional<StoragePolicy.Retention>> retention =
        edits.stream().anyMatch(EditApplier::mayDelete)
            ? policy.retention(account)
            : CompletableFuture.completedStage(Optional.empty());
    CompletionStage<WriteResult> written =
        retention.thenCompose(
            period ->
                transactions.run(
                    account,
                    EditApplier.keys(edits),
                    tx ->
                        new EditApplier(tx, period)
                            .applyAll(edits)
                            .thenCompose(
                                result ->
                                    tx.requireRoom(policy, allowance(tx, edits, result))
                                        .thenApply(done -> result))));
    if (edits.stream().noneMatch(Edit.DeleteCollection.class::isInstance)) {
      return written;
    }
    // Most collections are empty after one page. The rest, or a failure, is left to the leader.
    return written.thenCompose(
        result ->
            transactions
                .run(account, List.of(), Maintenance::drain)
                .handle((more, failure) -> result));
  }

  @Override
  public CompletionStage<Slice<ObjectInfo>> list(
      AccountId account, Selection selection, String cursor) {
    return new ObjectFinder(reader(account))
        .find(selection, cursor)
        .thenApply(
            found ->
                new Slice<>(
                    Lists.transform(found.items(), match -> RecordCodec.info(match.object())),
                    found.next()));
  }

  @Override
  public CompletionStage<Slice<StoredObject>> read(
      AccountId account, Selection selection, String cursor) {
    return read(account, selection, cursor, Room.UNLIMITED);
  }

  @Override
  public CompletionStage<Slice<StoredObject>> read(
      AccountId account, Selection selection, String cursor, Room room) {
    RecordReader reader = reader(account);
    return new ObjectFinder(reader)
        .find(selection, cursor)
        .thenCompose(found -> new BodyReader(reader).read(found, room));
  }

  @Override
  public CompletionStage<CollectionChanges> changes(
      CollectionId collection, Optional<SyncToken> since, int limit) {
    return new ChangeReader(
            reader(collection.account()), backend.recoveryEpoch(collection.account()))
        .ofCollection(collection.number(), since, limit);
  }

  @Override
  public CompletionStage<AccountChanges> changes(
      AccountId account, CollectionKind kind, SyncToken since, int limit) {
    return new ChangeReader(reader(account), backend.recoveryEpoch(account))
        .ofKind(kind, since, limit);
  }

  @Override
  public CompletionStage<Boolean> hasContact(AccountId account, String address) {
    return backend.hadKey(account, RecordKeys.cardsWith(address));
  }

  @Override
  public Runnable subscribe(AccountId account, Runnable listener) {
    return backend.subscribe(account, listener);
  }

  @Override
  public void onOutgoing(Function<OutgoingRecord, CompletionStage<Void>> handler) {
    outgoing.setHandler(handler);
  }

  /**
   * Does one step of an account's maintenance and handles one outgoing record. Calls for one
   * account must not overlap on a node.
   *
   * @return whether more is due
   */
  public CompletionStage<Boolean> runDueWork(AccountId account) {
    return transactions
        .run(
            account,
            List.of(RecordKeys.DEFERRALS),
            tx -> maintenance.step(tx).thenApply(hasMore -> Map.entry(tx, hasMore)))
        .thenCompose(
            step ->
                outgoing.sendNext(step.getKey()).thenApply(hasMore -> hasMore || step.getValue()));
  }

  public DeletedObjects deleted() {
    return new DeletedObjects(transactions, policy);
  }

  public CollectionRestorer restorer() {
    return new CollectionRestorer(transactions, policy);
  }

  /** Erases everything of a removed account, whose key may then be reused. Idempotent. */
  public CompletionStage<Void> erase(AccountId account) {
    return new AccountEraser(transactions).erase(account);
  }

  private RecordReader reader(AccountId account) {
    return new RecordReader(backend, account);
  }

  /**
   * DAVx5 uploads before it downloads, so one refused upload would stop a collection's whole sync.
   */
  private static long allowance(Transaction tx, List<Edit> edits, WriteResult result) {
    boolean isSmallEdit =
        tx.addedBytes() <= GroupwareLimits.EDIT_BYTES_OVER_QUOTA
            && edits.stream().anyMatch(Edit.Put.class::isInstance)
            && result.createdCollections().isEmpty()
            && result.objects().stream()
                .flatMap(object -> result.after().find(object.collection()).stream())
                .noneMatch(
                    collection ->
                        collection.kind() == CollectionKind.PLAIN
                            // Others' invitations must not use up the allowance.
                            || (collection.kind() == CollectionKind.INBOX
                                && !result.createdIds().isEmpty()));
    return isSmallEdit ? GroupwareLimits.QUOTA_ALLOWANCE_BYTES : 0;
  }
}
