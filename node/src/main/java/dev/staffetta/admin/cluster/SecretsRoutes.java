package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.Endpoint;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The admin API route that shows the state of a rotation of the cluster key and the tokens. */
public record SecretsRoutes(Supplier<Source> source) {
  /** Asks the nodes. */
  public interface Source {
    CompletionStage<SecretsStatus> status();
  }

  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
                "/v1/secrets",
                "getSecrets",
                "Show the fingerprints of each node's cluster key and tokens")
            // With its fingerprint, a read-only caller could test guesses of a weak admin token.
            .sensitive()
            .unaudited()
            .returns(SecretsStatus.class, request -> source.get().status()));
  }
}
