package dev.staffetta.store.erasure;

import static java.util.concurrent.CompletableFuture.completedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases purged domains and accounts, and keeps their names from new owners until then.
 * Thread-safe.
 *
 * <ol>
 *   <li>The event that purges an owner stores a pending task in its own batch.
 *   <li>The command runs the {@link ErasureStep}s. If it fails or dies, {@link ErasureJob} repeats
 *       them until all succeed.
 *   <li>Within a day, {@link ErasureSweep} deletes the keys that only a scan can find, and the
 *       task. A new owner of the name does not wait for that.
 * </ol>
 *
 * <p>Until the upgrade is finalized no task is stored, and the same steps run from memory.
 */
public final class Erasures {
  private static final Logger log = LoggerFactory.getLogger(Erasures.class);
  private static final int MAX_ATTEMPTS = 5;

  private final Store store;
  private final Function<String, List<ErasureStep>> stepsOfOwner;
  private volatile BiFunction<ErasureRun, ErasureStep, CompletionStage<?>> stepRunner =
      (run, step) -> step.action().apply(run);

  /** The lists are asked for at each run, because their steps use services that are built later. */
  public Erasures(
      Store store, Supplier<List<ErasureStep>> ofDomain, Supplier<List<ErasureStep>> ofAccount) {
    this.store = store;
    this.stepsOfOwner = owner -> (ErasureKeys.isAccount(owner) ? ofAccount : ofDomain).get();
  }

  /** Runs the owner's pending task, if any. Never fails: the job repeats what is left. */
  public CompletionStage<Void> tryFinish(String owner) {
    return finish(owner)
        .exceptionally(
            failure -> {
              log.info(
                  "The erasure of {} is unfinished and will be retried: {}",
                  owner,
                  Stages.cause(failure).toString());
              return null;
            });
  }

  /**
   * Erases a domain whose entity has just been told to remove it.
   *
   * @param isAbsent asks the entity whether the domain does not exist
   */
  public CompletionStage<Void> afterDomainRemoval(
      String domain, Supplier<CompletionStage<Boolean>> isAbsent) {
    return storeMissedTask(domain, isAbsent)
        .thenCompose(
            isPending -> isPending ? tryFinish(domain) : eraseIfUntracked(domain, isAbsent, true));
  }

  /**
   * Finishes the erasure of a name's last domain, and lets the name be used again.
   *
   * @param isAbsent asks the entity whether the domain does not exist
   * @return fails with {@link Refusal.Code#UNAVAILABLE} if the erasure cannot be finished now
   */
  public CompletionStage<Void> beforeDomainCreation(
      String domain, Supplier<CompletionStage<Boolean>> isAbsent) {
    return finish(domain)
        .thenCompose(finished -> eraseIfUntracked(domain, isAbsent, false))
        .thenCompose(erased -> release(domain))
        .handle(
            (isFree, failure) -> {
              if (failure != null || !isFree) {
                throw stillBeingErased(domain, Optional.ofNullable(failure));
              }
              return null;
            });
  }

  /**
   * Erases an account whose entity is deleting its INBOX, unless a task will.
   *
   * @param isPurged false if the call comes late, from a replaced entity, and the key has a new
   *     owner
   */
  public CompletionStage<Void> eraseUnlessPending(
      AccountId account, Supplier<CompletionStage<Boolean>> isPurged) {
    // The entity refuses a new account until this has completed, so the run needs no real fence.
    String owner = account.key();
    ErasureRun run = new ErasureRun(store, owner, ErasureKeys.pending(owner), Optional.empty());
    return storeMissedTask(owner, isPurged)
        .thenCompose(isPending -> isPending ? Stages.done() : runIf(isPurged, run));
  }

  /**
   * Gives up the sweep after an erased owner, so that its name can be used again.
   *
   * @return false if the erasure is pending, or the name is a retired key
   */
  private CompletionStage<Boolean> release(String owner) {
    return CompareAndSet.retry(MAX_ATTEMPTS, () -> read(owner).thenCompose(this::release));
  }

  /**
   * Retires the key of a purged account, so that no account ever has it again.
   *
   * @return false, and does nothing, unless a task shows that the account is purged
   */
  public CompletionStage<Boolean> retire(AccountId account) {
    return CompareAndSet.retry(MAX_ATTEMPTS, () -> read(account.key()).thenCompose(this::retire));
  }

  /** Replaces the call of each step's action on this node, so that a test can fail or delay it. */
  public void interceptSteps(BiFunction<ErasureRun, ErasureStep, CompletionStage<?>> runner) {
    stepRunner = runner;
  }

  /**
   * What an owner's partition has stored about its erasure.
   *
   * @param history the sequence number of its entity
   * @param progress of {@link PastRemovals}, which begins once the upgrade is finalized
   */
  private record State(
      String owner,
      Optional<byte[]> pending,
      Optional<byte[]> unswept,
      boolean isRetired,
      Optional<byte[]> history,
      Optional<byte[]> progress,
      Instant lastRemoval) {
    boolean hasHistoryButNoTask() {
      return history.isPresent() && pending.isEmpty() && unswept.isEmpty() && !isRetired;
    }
  }

  private CompletionStage<State> read(String owner) {
    List<byte[]> keys =
        List.of(
            ErasureKeys.pending(owner),
            ErasureKeys.unswept(owner),
            ErasureKeys.retired(owner),
            historyKey(owner),
            PastRemovals.PROGRESS,
            ErasureKeys.removalTimeKey(owner));
    return store
        .retryOnSplit(() -> store.getAtLeader(store.partitionOf(owner), keys))
        .thenApply(
            values ->
                new State(
                    owner,
                    values.get(0),
                    values.get(1),
                    values.get(2).isPresent(),
                    values.get(3),
                    values.get(4),
                    ErasureKeys.removalTime(values.get(5))));
  }

  private static byte[] historyKey(String owner) {
    return StoreKeys.highest(ErasureKeys.persistenceId(owner));
  }

  /**
   * Stores the task that a purge has omitted because its node had not heard of the finalization.
   *
   * @return whether a task is pending now
   */
  private CompletionStage<Boolean> storeMissedTask(
      String owner, Supplier<CompletionStage<Boolean>> isPurged) {
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            read(owner)
                .thenCompose(
                    state ->
                        state.hasHistoryButNoTask() && state.progress().isPresent()
                            ? storeTaskIf(isPurged, state)
                            : completedStage(state.pending().isPresent())));
  }

  private CompletionStage<Boolean> storeTaskIf(
      Supplier<CompletionStage<Boolean>> isPurged, State state) {
    String owner = state.owner();
    WriteBatch.Builder task =
        ErasureKeys.lateTask(owner, store.clock().latest().instant())
            .requireUnchanged(historyKey(owner), state.history());
    return isPurged
        .get()
        .thenCompose(
            isMet -> isMet ? write(owner, task).thenApply(written -> true) : completedStage(false));
  }

  /** Leaves the task pending if the job is paused, or has set it aside. */
  private CompletionStage<Void> finish(String owner) {
    return CompareAndSet.retry(MAX_ATTEMPTS, () -> read(owner).thenCompose(this::finish));
  }

  private CompletionStage<Void> finish(State state) {
    if (state.pending().isEmpty()) {
      return Stages.done();
    }
    String owner = state.owner();
    return store
        .jobs()
        .run(Job.ERASURE, owner, false, () -> runTask(owner, state.pending().get()))
        .thenAccept(hasRun -> {});
  }

  private CompletionStage<Boolean> runTask(String owner, byte[] task) {
    Instant purgedAt = ErasureKeys.purgedAt(task);
    byte[] key = ErasureKeys.pending(owner);
    byte[] waiting = ErasureKeys.waitingValue(purgedAt);
    ErasureRun waits = new ErasureRun(store, owner, key, Optional.of(waiting), purgedAt);
    WriteBatch.Builder end =
        WriteBatch.builder()
            .requireEquals(key, waiting)
            .delete(key)
            .put(ErasureKeys.unswept(owner), ErasureKeys.value(purgedAt));
    return (ErasureKeys.isWaiting(task) ? Stages.done() : erase(owner, task))
        .thenCompose(erased -> runSteps(waits, true))
        .thenCompose(done -> write(owner, end))
        .thenApply(written -> true);
  }

  /** Runs the steps that delete, and records in the task that it only waits from now on. */
  private CompletionStage<Void> erase(String owner, byte[] task) {
    Instant purgedAt = ErasureKeys.purgedAt(task);
    byte[] key = ErasureKeys.pending(owner);
    byte[] begun = ErasureKeys.begunValue(purgedAt);
    ErasureRun run = new ErasureRun(store, owner, key, Optional.of(begun), purgedAt);
    WriteBatch.Builder begin = WriteBatch.builder().requireEquals(key, task).put(key, begun);
    if (ErasureKeys.hasBegun(task) && ErasureKeys.isAccount(owner)) {
      // A step of the earlier run may still be under way, and must never reach a new account.
      begin.put(ErasureKeys.retired(owner), new byte[0]);
    }
    WriteBatch.Builder end =
        WriteBatch.builder().requireEquals(key, begun).put(key, ErasureKeys.waitingValue(purgedAt));
    return write(owner, begin)
        .thenCompose(written -> runSteps(run, false))
        .thenCompose(done -> write(owner, end));
  }

  private CompletionStage<Void> runSteps(ErasureRun run, boolean onlyWaits) {
    return Stages.each(
        stepsOfOwner.apply(run.owner()).stream()
            .filter(step -> step.onlyWaits() == onlyWaits)
            .toList(),
        step -> stepRunner.apply(run, step));
  }

  /**
   * Erases a removed domain from memory, if it may have no task: {@link PastRemovals} has not
   * finished its partition. Creating the domain changes the sequence number that fences the run.
   *
   * @param isJustRemoved whether the stored removal time is still that of an earlier removal
   */
  private CompletionStage<Void> eraseIfUntracked(
      String domain, Supplier<CompletionStage<Boolean>> isAbsent, boolean isJustRemoved) {
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            read(domain)
                .thenCompose(
                    state ->
                        state.hasHistoryButNoTask() && !PastRemovals.isComplete(state.progress())
                            ? runIf(isAbsent, runFromMemory(state, isJustRemoved))
                            : Stages.done()));
  }

  private ErasureRun runFromMemory(State state, boolean isJustRemoved) {
    Instant purgedAt = isJustRemoved ? store.clock().latest().instant() : state.lastRemoval();
    return new ErasureRun(
        store, state.owner(), historyKey(state.owner()), state.history(), purgedAt);
  }

  private CompletionStage<Void> runIf(
      Supplier<CompletionStage<Boolean>> condition, ErasureRun run) {
    return condition.get().thenCompose(isMet -> isMet ? runSteps(run, false) : Stages.done());
  }

  private CompletionStage<Boolean> release(State state) {
    if (state.pending().isPresent() || state.isRetired()) {
      return completedStage(false);
    }
    if (state.unswept().isEmpty()) {
      return completedStage(true);
    }
    String owner = state.owner();
    byte[] key = ErasureKeys.unswept(owner);
    ErasureRun run = new ErasureRun(store, owner, key, state.unswept());
    WriteBatch.Builder end =
        WriteBatch.builder().requireAbsent(ErasureKeys.retired(owner)).delete(key);
    run.fence(end);
    // Work that was in flight during the purge may have written since.
    return KeyEraser.deleteOwnKeys(run)
        .thenCompose(deleted -> write(owner, end))
        .thenApply(written -> true);
  }

  private CompletionStage<Boolean> retire(State state) {
    if (state.isRetired() || (state.pending().isEmpty() && state.unswept().isEmpty())) {
      return completedStage(state.isRetired());
    }
    String owner = state.owner();
    WriteBatch.Builder batch =
        WriteBatch.builder()
            .requireUnchanged(ErasureKeys.pending(owner), state.pending())
            .requireUnchanged(ErasureKeys.unswept(owner), state.unswept())
            .put(ErasureKeys.retired(owner), new byte[0]);
    return write(owner, batch).thenApply(written -> true);
  }

  private CompletionStage<Void> write(String owner, WriteBatch.Builder batch) {
    return store.writeAtLeader(store.partitionOf(owner), batch.markFreesSpace().build());
  }

  private static Refusal stillBeingErased(String domain, Optional<Throwable> failure) {
    return new Refusal(
        Refusal.Code.UNAVAILABLE,
        failure
            .map(
                cause ->
                    "cannot erase what an earlier %s may have left (%s); try again"
                        .formatted(domain, Refusal.of(cause).getMessage()))
            .orElse(
                ("the removed domain %s is still to be erased; see the job 'erasure' in"
                        + " 'staffetta job list', and try again")
                    .formatted(domain)));
  }
}
