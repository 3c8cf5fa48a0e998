package dev.staffetta.jmap.mail.index;

import dev.staffetta.async.Stages;
import dev.staffetta.jmap.mail.index.AccountEmailIndex.IndexEnvironment;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs the tasks on one account's index in rounds: an update, and then the tasks one after another.
 * An update in progress may already have passed a change that a new task must see, so tasks that
 * arrive during a round share the next one. Thread-safe.
 */
final class IndexScheduler {
  private record Task<T>(
      Function<OpenIndex, CompletionStage<T>> work, CompletableFuture<T> result) {}

  private final AccountId account;
  private final EmailMetadataStore store;
  private final IndexEnvironment environment;

  // Guarded by this.
  private final List<Task<?>> waiting = new ArrayList<>();
  private boolean isRunning;

  IndexScheduler(AccountId account, EmailMetadataStore store, IndexEnvironment environment) {
    this.account = account;
    this.store = store;
    this.environment = environment;
  }

  /**
   * Runs a task, which may block, after an update that starts after this call. The index does not
   * change until the task's stage completes.
   */
  <T> CompletionStage<T> submit(Function<OpenIndex, CompletionStage<T>> work) {
    Task<T> task = new Task<>(work, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(task);
      if (isRunning) {
        return task.result();
      }
      isRunning = true;
    }
    startRound();
    return task.result();
  }

  private void startRound() {
    List<Task<?>> tasks;
    synchronized (this) {
      tasks = List.copyOf(waiting);
      waiting.clear();
      isRunning = !tasks.isEmpty();
    }
    if (tasks.isEmpty()) {
      return;
    }
    Stages.done()
        .thenComposeAsync(start -> runRound(tasks), environment.work())
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                tasks.forEach(task -> task.result().completeExceptionally(failure));
              }
              startRound();
            });
  }

  /**
   * After a failed update the index is not cached, so the next round starts from what is stored.
   */
  private CompletionStage<Void> runRound(List<Task<?>> tasks) {
    return environment
        .memory()
        .take(account)
        .filter(OpenIndex::isReusable)
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> OpenIndex.open(account, store, environment.work()))
        .thenCompose(index -> runRound(index, tasks));
  }

  private CompletionStage<Void> runRound(OpenIndex index, List<Task<?>> tasks) {
    IndexMemory memory = environment.memory();
    long bytes = index.sizeInBytes();
    memory.budget().charge(MemoryUse.EMAIL_INDEX, bytes);
    return memory
        .run(
            account,
            0,
            reserved ->
                fenced(
                        index,
                        open ->
                            new MailboxScanner(account, open, environment, reserved)
                                .scan()
                                .thenCompose(done -> open.saveIfDue()))
                    .thenCompose(done -> Stages.each(tasks, task -> run(index, task))))
        .whenComplete((done, failure) -> memory.budget().charge(MemoryUse.EMAIL_INDEX, -bytes))
        .thenRun(() -> memory.putBack(account, index));
  }

  private <T> CompletionStage<Boolean> run(OpenIndex index, Task<T> task) {
    return fenced(index, task.work())
        .handle(
            (result, failure) ->
                failure == null
                    ? task.result().complete(result)
                    : task.result().completeExceptionally(failure));
  }

  /** Discards the outcome of work during which another node wrote to the index. */
  private <T> CompletionStage<T> fenced(
      OpenIndex index, Function<OpenIndex, CompletionStage<T>> work) {
    CompletionStage<T> outcome =
        CompletableFuture.completedStage(index).thenComposeAsync(work, environment.work());
    return outcome
        .handleAsync((result, failure) -> index.records().isCurrent(), environment.work())
        .thenCompose(
            isCurrent ->
                isCurrent
                    ? outcome
                    : CompletableFuture.failedStage(
                        new Refusal(
                            Refusal.Code.UNAVAILABLE, "another node has updated the email index")));
  }
}
