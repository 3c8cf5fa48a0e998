package dev.staffetta.admin.endpoint;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs lookups concurrently. */
public final class Stages {
  private Stages() {}

  /**
   * The result for each item, in order. All lookups start at once, so the items must be bounded.
   */
  public static <T, R> CompletionStage<List<R>> map(
      Collection<T> items, Function<T, CompletionStage<R>> lookup) {
    List<CompletableFuture<R>> started =
        items.stream().map(item -> lookup.apply(item).toCompletableFuture()).toList();
    return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> started.stream().map(CompletableFuture::join).toList());
  }

  /** The items that pass a test, in order; as {@link #map}. */
  public static <T> CompletionStage<List<T>> filter(
      Collection<T> items, Function<T, CompletionStage<Boolean>> test) {
    return map(items, item -> test.apply(item).thenApply(ok -> ok ? List.of(item) : List.<T>of()))
        .thenApply(Stages::flatten);
  }

  /** The elements of several lists, in order. */
  public static <T> List<T> flatten(List<List<T>> lists) {
    return lists.stream().flatMap(List::stream).toList();
  }
}
