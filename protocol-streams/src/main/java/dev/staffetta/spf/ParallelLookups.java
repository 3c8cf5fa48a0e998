package dev.staffetta.spf;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Helpers for running several asynchronous lookups in parallel. */
final class ParallelLookups {
  private ParallelLookups() {}

  static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }

  /** Runs a lookup for each item in parallel, and returns the results in the same order. */
  static <T, A> CompletionStage<List<A>> all(
      List<T> items, Function<T, CompletionStage<A>> lookup) {
    List<CompletableFuture<A>> answers =
        items.stream().map(item -> lookup.apply(item).toCompletableFuture()).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
  }
}
