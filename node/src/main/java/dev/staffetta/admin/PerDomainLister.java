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
  static final Parameter DOMAIN =
      Parameter.text("domain", "Only this domain; by default all of the caller's");

  private final Directory directory;

  PerDomainLister(Directory directory) {
    this.directory = directory;
  }

  /** The items of the domain that a request names, or of all the caller's domains in turn. */
  <T> CompletionStage<List<T>> list(
      AdminRequest request, Function<String, CompletionStage<List<T>>> list) {
    Optional<String> domain = request.queryDomain();
    if (domain.isPresent()) {
      request.requireDomain(domain.get());
      return list.apply(domain.get());
    }
    return domains(request.caller()).thenCompose(names -> inTurn(names, list));
  }

  /** The domains that a caller administers. */
  CompletionStage<List<String>> domains(Caller caller) {
    return caller.isOperator()
        ? directory.domains()
        : CompletableFuture.completedStage(caller.domains());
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
