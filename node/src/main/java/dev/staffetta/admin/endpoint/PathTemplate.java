package dev.staffetta.admin.endpoint;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A path with parameters, such as {@code /v1/accounts/{account}/quota}.
 *
 * <p>Three names are reserved: {@code {domain}} is a hosted domain, {@code {account}} the address
 * of an account, and {@code {address}} any address in a hosted domain.
 */
public record PathTemplate(List<String> segments) {
  public static final String DOMAIN = "domain";
  public static final String ACCOUNT = "account";
  public static final String ADDRESS = "address";

  public PathTemplate {
    segments = List.copyOf(segments);
  }

  static PathTemplate parse(String path) {
    return new PathTemplate(List.of(path.substring(1).split("/", -1)));
  }

  /** The names of the parameters, in order. */
  public List<String> parameters() {
    return segments.stream().filter(PathTemplate::isParameter).map(PathTemplate::name).toList();
  }

  /** Whether a parameter names a domain, or an address in one. */
  boolean namesDomain() {
    return parameters().stream().anyMatch(List.of(DOMAIN, ACCOUNT, ADDRESS)::contains);
  }

  /** The parameter values if the decoded path segments match this template; otherwise empty. */
  Optional<Map<String, String>> match(List<String> path) {
    if (path.size() != segments.size()) {
      return Optional.empty();
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; i < path.size(); i++) {
      if (isParameter(segments.get(i))) {
        values.put(name(segments.get(i)), path.get(i));
      } else if (!segments.get(i).equals(path.get(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(values);
  }

  /** The path with a value for each parameter, in order. The values are percent-encoded. */
  public String fill(List<String> values) {
    if (values.size() != parameters().size()) {
      throw new IllegalStateException(this + " does not take " + values.size() + " values");
    }
    Iterator<String> next = values.iterator();
    StringBuilder path = new StringBuilder();
    for (String segment : segments) {
      path.append('/').append(isParameter(segment) ? encode(next.next()) : segment);
    }
    return path.toString();
  }

  /** Percent-encodes a path segment or a query value (RFC 3986 2.1). */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** The path without parameter names. Sorting by shape puts literal segments before parameters. */
  public String shape() {
    return segments.stream()
        .map(segment -> isParameter(segment) ? "{}" : segment)
        .collect(Collectors.joining("/"));
  }

  @Override
  public String toString() {
    return "/" + String.join("/", segments);
  }

  private static boolean isParameter(String segment) {
    return segment.startsWith("{");
  }

  private static String name(String segment) {
    return segment.substring(1, segment.length() - 1);
  }
}
