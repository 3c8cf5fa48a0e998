package dev.staffetta.sharing;

import com.google.common.collect.Lists;
import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Combines asynchronous steps. */
final class Stages {
  private static final int PARALLELISM = 16;

  private Stages() {}

  /** The results of a step for each item, in order; a few run at a time. */
  static <T, R> CompletionStage<List<R>> map(List<T> items, Function<T, CompletionStage<R>> step) {
    CompletionStage<List<R>> all = CompletableFuture.completedStage(new ArrayList<>());
    for (List<T> group : Lists.partition(items, PARALLELISM)) {
      all =
          all.thenCompose(
              results -> {
                List<CompletableFuture<R>> running =
                    group.stream().map(item -> step.apply(item).toCompletableFuture()).toList();
                return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
                    .thenApply(
                        done -> {
                          running.forEach(one -> results.add(one.join()));
                          return results;
                        });
              });
    }
    return all;
  }

  /** Empty if the stage is refused with NONEXISTENT. */
  static <T> CompletionStage<Optional<T>> unlessNonexistent(CompletionStage<T> stage) {
    return stage
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                Refusal.of(failure).code() == Refusal.Code.NONEXISTENT
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  static CompletionStage<Void> done() {
    return CompletableFuture.completedStage(null);
  }
}
