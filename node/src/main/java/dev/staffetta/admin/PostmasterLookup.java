package dev.staffetta.admin;

import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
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
        .domains()
        .thenCompose(
            names -> {
              List<CompletableFuture<Optional<PostmasterBody>>> asked =
                  names.stream().limit(MAX_DOMAINS).map(this::soon).toList();
              return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                  .thenApply(
                      done ->
                          new PostmasterList(
                              names.size(),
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
