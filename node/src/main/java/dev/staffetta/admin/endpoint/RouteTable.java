package dev.staffetta.admin.endpoint;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.Uri;

/** All endpoints of the admin API. A request that matches none is refused. */
public final class RouteTable {
  private final List<Endpoint> endpoints;

  /** An endpoint whose path matches a request, with the values of its path parameters. */
  public record Match(Endpoint endpoint, Map<String, String> parameters) {
    public Operation<?, ?> operation() {
      return endpoint.operation();
    }
  }

  /**
   * Creates the table.
   *
   * @throws IllegalStateException if two entries have the same id, or the same method and path
   */
  public RouteTable(List<Endpoint> entries) {
    Set<String> seen = new HashSet<>();
    for (Endpoint endpoint : entries) {
      Operation<?, ?> entry = endpoint.operation();
      if (!seen.add(entry.id()) || !seen.add(entry.method() + entry.path().shape())) {
        throw new IllegalStateException(entry + " (" + entry.id() + ") is in the table twice");
      }
    }
    endpoints =
        entries.stream()
            .sorted(
                Comparator.comparing((Endpoint entry) -> entry.operation().path().shape())
                    .thenComparing(entry -> entry.operation().method()))
            .toList();
  }

  /** The operations, ordered by path and method. */
  public List<Operation<?, ?>> operations() {
    return endpoints.stream().<Operation<?, ?>>map(Endpoint::operation).toList();
  }

  /** The entries of any method that match a path, the most specific first. */
  public List<Match> find(Uri uri) {
    // Ignoring an empty segment would turn "remove this one" into "remove all".
    if (uri.getPathString().endsWith("/") || uri.getPathString().contains("//")) {
      return List.of();
    }
    List<String> segments = new ArrayList<>();
    uri.pathSegments().forEach(segments::add);
    return endpoints.stream()
        .flatMap(
            entry ->
                entry
                    .operation()
                    .path()
                    .match(segments)
                    .map(values -> new Match(entry, values))
                    .stream())
        .toList();
  }
}
