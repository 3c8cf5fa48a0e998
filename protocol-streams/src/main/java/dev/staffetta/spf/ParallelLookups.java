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

  /** Asks of each, side by side; the answers are in the same order. */
  static <T, A> CompletionStage<List<A>> all(
      List<T> things, Function<T, CompletionStage<A>> question) {
    List<CompletableFuture<A>> answers =
        things.stream().map(thing -> question.apply(thing).toCompletableFuture()).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
  }
}
