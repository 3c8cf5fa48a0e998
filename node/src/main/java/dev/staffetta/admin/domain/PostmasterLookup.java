package dev.staffetta.admin.domain;

import dev.staffetta.admin.endpoint.ForwardTargetParser;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Looks up who receives each domain's postmaster mail, for the domains that respond in time. */
public final class PostmasterLookup {
  /** A status names no more domains. */
  private static final int MAX_DOMAINS = 20;

  private static final Duration TIMEOUT = Duration.ofMillis(2_500);

  private final Directory directory;

  PostmasterLookup(Directory directory) {
    this.directory = directory;
  }

  /**
   * Who gets a postmaster's mail, as the API shows it.
   *
   * @param targets none: nobody, the domain has no account
   * @param named whether somebody named them; else it is the domain's first account
   */
  public record PostmasterBody(String domain, List<String> targets, boolean named) {
    static PostmasterBody of(Aliases.Postmaster postmaster) {
      return new PostmasterBody(
          postmaster.domain(),
          ForwardTargetParser.texts(postmaster.targets()),
          postmaster.isNamed());
    }
  }

  /**
   * Those of the first domains.
   *
   * @param domains how many there are in all
   */
  public record PostmasterList(int domains, List<PostmasterBody> postmasters) {
    public PostmasterList {
      postmasters = List.copyOf(postmasters);
    }
  }

  CompletionStage<PostmasterList> list() {
    return directory
        .listing()
        .domains(DirectoryListing.Query.ALL.withLimit(MAX_DOMAINS))
        .thenCompose(
            page -> {
              List<CompletableFuture<Optional<PostmasterBody>>> asked =
                  page.items().stream().map(this::soon).toList();
              CompletionStage<Long> domains =
                  page.next().isEmpty()
                      ? CompletableFuture.completedStage((long) asked.size())
                      : directory.listing().totals().thenApply(DirectoryListing.Totals::domains);
              return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                  .thenCombine(
                      domains,
                      (done, count) ->
                          new PostmasterList(
                              count.intValue(),
                              asked.stream().flatMap(one -> one.join().stream()).toList()));
            });
  }

  private CompletableFuture<Optional<PostmasterBody>> soon(String domain) {
    return directory
        .postmaster(domain)
        .thenApply(postmaster -> Optional.of(PostmasterBody.of(postmaster)))
        .toCompletableFuture()
        .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unknown -> Optional.empty());
  }
}
