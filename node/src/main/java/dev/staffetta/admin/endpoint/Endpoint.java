package dev.staffetta.admin.endpoint;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * One entry of the {@link RouteTable}. Routing, authorization, auditing and the OpenAPI description
 * all follow from it.
 *
 * <pre>{@code
 * Endpoint.put("/v1/accounts/{account}/quota", "setQuota", "Set an account's quota")
 *     .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
 *     .body(QuotaBody.class, "limit")
 *     .returnsNothing(request -> setQuota(request.account(), request.body(QuotaBody.class)))
 * }</pre>
 *
 * @param id the OpenAPI {@code operationId}, and the action in the audit log
 * @param isSensitive whether it reveals secrets or mail although it changes nothing
 * @param isAudited whether the audit log records its requests
 * @param auditedFields the fields of a JSON body whose values the audit log records
 * @param responseHeaders the description of each header that the handler may set, by name
 * @param timeout for the response to begin; empty: the server's default of 20 seconds
 */
public record Endpoint(
    HttpMethod method,
    PathTemplate path,
    String id,
    String summary,
    Role role,
    DomainSource domainSource,
    boolean isSensitive,
    boolean isAudited,
    List<Parameter> parameters,
    Payload request,
    Set<String> auditedFields,
    Payload response,
    Map<String, String> responseHeaders,
    Optional<Duration> timeout,
    Function<AdminRequest, CompletionStage<HttpResponse>> handler) {

  public Endpoint {
    parameters = List.copyOf(parameters);
    auditedFields = Set.copyOf(auditedFields);
    responseHeaders = Map.copyOf(responseHeaders);
    if (path.namesDomain() != (domainSource == DomainSource.PATH)) {
      throw new IllegalStateException(
          id + ": DomainSource.PATH goes with {domain}, {account} or {address} in the path");
    }
    if (domainSource == DomainSource.QUERY
        && parameters.stream().noneMatch(parameter -> parameter.name().equals("domain"))) {
      throw new IllegalStateException(id + ": DomainSource.QUERY needs the parameter 'domain'");
    }
    if (role == Role.DOMAIN_ADMIN && domainSource == DomainSource.NONE) {
      throw new IllegalStateException(id + ": Role.DOMAIN_ADMIN needs a source for the domain");
    }
  }

  /** Starts building a GET endpoint, which must change nothing. */
  public static EndpointBuilder get(String path, String id, String summary) {
    return new EndpointBuilder(HttpMethods.GET, path, id, summary);
  }

  public static EndpointBuilder put(String path, String id, String summary) {
    return new EndpointBuilder(HttpMethods.PUT, path, id, summary);
  }

  public static EndpointBuilder post(String path, String id, String summary) {
    return new EndpointBuilder(HttpMethods.POST, path, id, summary);
  }

  public static EndpointBuilder patch(String path, String id, String summary) {
    return new EndpointBuilder(HttpMethods.PATCH, path, id, summary);
  }

  public static EndpointBuilder delete(String path, String id, String summary) {
    return new EndpointBuilder(HttpMethods.DELETE, path, id, summary);
  }

  /** Whether read-only callers are refused. */
  public boolean needsWriteAccess() {
    return isSensitive || !method.equals(HttpMethods.GET);
  }

  @Override
  public String toString() {
    return method.value() + " " + path;
  }
}
