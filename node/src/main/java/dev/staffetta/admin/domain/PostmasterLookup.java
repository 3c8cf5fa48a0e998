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
  /** Maximum number of domains in a postmaster list. */
  private static final int MAX_DOMAINS = 20;

  private static final Duration TIMEOUT = Duration.ofMillis(2_500);

  private final Directory directory;

  PostmasterLookup(Directory directory) {
    this.directory = directory;
  }

  /**
   * The recipients of a domain's postmaster mail, as the API shows them.
   *
   * @param targets empty if the domain has no account
   * @param named whether they were set explicitly; otherwise the domain's first account receives
   *     the mail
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
   * The postmasters of the first domains.
   *
   * @param domains the total number of domains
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
              List<CompletableFuture<Optional<PostmasterBody>>> lookups =
                  page.items().stream().map(this::lookUpWithTimeout).toList();
              CompletionStage<Long> domains =
                  page.next().isEmpty()
                      ? CompletableFuture.completedStage((long) lookups.size())
                      : directory.listing().totals().thenApply(DirectoryListing.Totals::domains);
              return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
                  .thenCombine(
                      domains,
                      (done, count) ->
                          new PostmasterList(
                              count.intValue(),
                              lookups.stream().flatMap(lookup -> lookup.join().stream()).toList()));
            });
  }

  private CompletableFuture<Optional<PostmasterBody>> lookUpWithTimeout(String domain) {
    return directory
        .postmaster(domain)
        .thenApply(postmaster -> Optional.of(PostmasterBody.of(postmaster)))
        .toCompletableFuture()
        .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> Optional.empty());
  }
}
