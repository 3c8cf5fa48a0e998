package dev.staffetta.admin;

import dev.staffetta.ports.Directory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lists the items of one domain, or of all domains one after another. */
final class PerDomainLister {
  private final Directory directory;

  PerDomainLister(Directory directory) {
    this.directory = directory;
  }

  /** One domain's, or all domains' in turn. */
  <T> CompletionStage<List<T>> list(
      Optional<String> domain, Function<String, CompletionStage<List<T>>> list) {
    if (domain.isPresent()) {
      return list.apply(AddressValidator.domain(domain.get()));
    }
    return directory.domains().thenCompose(names -> inTurn(names, list));
  }

  private static <T> CompletionStage<List<T>> inTurn(
      List<String> names, Function<String, CompletionStage<List<T>>> list) {
    CompletionStage<List<T>> all = CompletableFuture.completedFuture(List.of());
    for (String name : names) {
      all = all.thenCompose(before -> list.apply(name).thenApply(next -> join(before, next)));
    }
    return all;
  }

  private static <T> List<T> join(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
