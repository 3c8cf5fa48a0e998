package dev.staffetta.jmap.mail.index;

import dev.staffetta.async.Stages;
import dev.staffetta.jmap.mail.index.AccountEmailIndex.IndexEnvironment;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.memory.Reservation;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.EmailSearchQuery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs one query. Unless a stored list answers it, its candidates are copied into an {@link
 * EmailTable}, so that the index is free while texts are searched and sorted.
 *
 * @param aborted stops the query
 */
record EmailQueryExecutor(
    AccountId account,
    EmailSearchQuery query,
    IndexEnvironment environment,
    CompletionStage<?> aborted) {
  /** A query that no longer reads the index. */
  record Running<R>(CompletionStage<R> result) {}

  /**
   * Starts the query. Blocks.
   *
   * @param answer derives the result; empty if more emails must be sorted for it
   */
  <R> CompletionStage<Running<R>> start(
      AccountEmailSnapshot now, Function<SortedEmails, Optional<R>> answer) {
    String state = now.state();
    Optional<MatchingEmails> last =
        environment
            .memory()
            .lastResult(account, now.scope())
            .filter(result -> result.state().equals(state));
    Optional<MatchingEmails> same = last.filter(result -> result.query().equals(query));
    Optional<R> known = same.flatMap(answer).or(() -> NewestEmails.of(now, query).flatMap(answer));
    if (known.isPresent()) {
      return CompletableFuture.completedStage(
          new Running<>(CompletableFuture.completedStage(known.get())));
    }
    CandidateSource source =
        same.map(MatchingEmails::source).orElseGet(() -> CandidateSource.of(now, query));
    Optional<EmailTable> cached =
        last.filter(result -> result.source().equals(source)).map(MatchingEmails::table);
    environment.memory().removeResult(account, now.scope());
    MemoryBudget budget = environment.memory().budget();
    long bytes = EmailTableSearcher.bytesFor(source.maxSize(), query.orders(), budget);
    return budget
        .reserve(MemoryUse.SEARCH, account.key(), bytes)
        .thenCompose(
            memory -> {
              CompletionStage<EmailTable> read =
                  Stages.done()
                      .thenApplyAsync(
                          start -> cached.orElseGet(() -> readTable(now, source, memory)),
                          environment.work());
              CompletionStage<R> result =
                  read.thenComposeAsync(
                          table -> {
                            EmailTableSearcher searcher =
                                new EmailTableSearcher(
                                    account, table, environment, memory, aborted);
                            return same.map(CompletableFuture::completedStage)
                                .orElseGet(
                                    () ->
                                        searcher
                                            .filter(query.filter())
                                            .thenApply(
                                                rows ->
                                                    MatchingEmails.unsorted(
                                                        state, query, source, table, rows)))
                                .thenCompose(
                                    matches -> sortUntilAnswered(matches, searcher, answer));
                          },
                          environment.work())
                      .whenComplete((answered, failure) -> memory.close())
                      .thenApply(
                          answered -> {
                            environment
                                .memory()
                                .putResult(account, now.scope(), answered.matches());
                            return answered.result();
                          });
              return read.thenApply(table -> new Running<>(result));
            });
  }

  private record Answered<R>(MatchingEmails matches, R result) {}

  private static EmailTable readTable(
      AccountEmailSnapshot now, CandidateSource source, Reservation memory) {
    EmailTable table = new EmailTable();
    source.forEach(now, email -> table.add(email, memory));
    table.finish();
    return table;
  }

  private <R> CompletionStage<Answered<R>> sortUntilAnswered(
      MatchingEmails matches,
      EmailTableSearcher searcher,
      Function<SortedEmails, Optional<R>> answer) {
    return answer
        .apply(matches)
        .map(result -> CompletableFuture.completedStage(new Answered<>(matches, result)))
        .orElseGet(
            () ->
                searcher
                    .sortFirst(matches.unsortedRows(), query.orders())
                    .thenComposeAsync(
                        next -> sortUntilAnswered(matches.followedBy(next), searcher, answer),
                        environment.work()));
  }
}
