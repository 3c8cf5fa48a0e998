package dev.staffetta.admin.endpoint;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Builds an {@link Endpoint}. One of the {@code returns} or {@code streams} methods takes the
 * handler and finishes it. Without {@link #allow}, only operators may use it.
 *
 * <p>A handler must not block. It rejects bad input with {@link IllegalArgumentException} and
 * refuses with {@link dev.staffetta.model.Refusal}, either thrown or in its stage.
 */
public final class EndpointBuilder {
  private static final TypeFactory TYPES = TypeFactory.defaultInstance();

  private final HttpMethod method;
  private final PathTemplate path;
  private final String id;
  private final String summary;
  private final List<Parameter> parameters = new ArrayList<>();
  private final Map<String, String> responseHeaders = new HashMap<>();
  private Role role = Role.OPERATOR;
  private DomainSource domainSource;
  private boolean isSensitive;
  private boolean isUnaudited;
  private Payload request = new Payload.None();
  private Set<String> auditedFields = Set.of();
  private Optional<Duration> timeout = Optional.empty();

  EndpointBuilder(HttpMethod method, String path, String id, String summary) {
    this.method = method;
    this.path = PathTemplate.parse(path);
    this.id = id;
    this.summary = summary;
    this.domainSource = this.path.namesDomain() ? DomainSource.PATH : DomainSource.NONE;
  }

  /** Sets who may use the endpoint, and how a request's domain is found. */
  public EndpointBuilder allow(Role role, DomainSource domainSource) {
    this.role = role;
    this.domainSource = domainSource;
    return this;
  }

  /** Marks a GET that reveals secrets or mail: it is audited, and read-only callers are refused. */
  public EndpointBuilder sensitive() {
    isSensitive = true;
    return this;
  }

  /**
   * Exempts a bulk data transfer from the audit log. The request that begins it must be audited.
   */
  public EndpointBuilder unaudited() {
    isUnaudited = true;
    return this;
  }

  /** Declares query parameters. A handler can read no others. */
  public EndpointBuilder query(Parameter... declared) {
    parameters.addAll(List.of(declared));
    return this;
  }

  /**
   * Declares a JSON body, for {@link AdminRequest#body}.
   *
   * @param auditedFields the fields whose values the audit log records; never one with a secret
   */
  public EndpointBuilder body(Class<?> type, String... auditedFields) {
    this.request = new Payload.Json(TYPES.constructType(type));
    this.auditedFields = Set.of(auditedFields);
    return this;
  }

  /** Declares a text body, for {@link AdminRequest#text}. */
  public EndpointBuilder textBody(String mediaType) {
    request = new Payload.Text(mediaType);
    return this;
  }

  /** Declares a body of any length, for {@link AdminRequest#stream}. Usually needs a timeout. */
  public EndpointBuilder streamedBody(String mediaType) {
    request = new Payload.Bytes(mediaType);
    return this;
  }

  /** Declares a header for {@link AdminRequest#setResponseHeader}. */
  public EndpointBuilder responseHeader(String name, String description) {
    responseHeaders.put(name, description);
    return this;
  }

  /** Sets how long the response may take to begin. */
  public EndpointBuilder timeout(Duration limit) {
    timeout = Optional.of(limit);
    return this;
  }

  /** Responds with status 204. */
  public Endpoint returnsNothing(Function<AdminRequest, CompletionStage<?>> handler) {
    return responds(
        new Payload.None(),
        call ->
            handler
                .apply(call)
                .thenApply(done -> HttpResponse.create().withStatus(StatusCodes.NO_CONTENT)));
  }

  /** Responds with a record as JSON. */
  public <T> Endpoint returns(Class<T> type, Function<AdminRequest, CompletionStage<T>> handler) {
    return json(TYPES.constructType(type), handler);
  }

  /** Responds with a value of a generic type as JSON. */
  public <T> Endpoint returns(
      TypeReference<T> type, Function<AdminRequest, CompletionStage<T>> handler) {
    return json(TYPES.constructType(type), handler);
  }

  /** Responds with a JSON array. */
  public <T> Endpoint returnsList(
      Class<T> element, Function<AdminRequest, CompletionStage<List<T>>> handler) {
    return json(TYPES.constructCollectionType(List.class, element), handler);
  }

  /** Responds with a JSON array of any length. If the source fails, the response is cut off. */
  public <T> Endpoint streamsList(
      Class<T> element, Function<AdminRequest, CompletionStage<Source<T, ?>>> handler) {
    return responds(
        new Payload.Json(TYPES.constructCollectionType(List.class, element)),
        call -> handler.apply(call).thenApply(AdminResponses::array));
  }

  /** Responds with bytes of any length. If the source fails, the response is cut off. */
  public Endpoint streams(
      String mediaType, Function<AdminRequest, CompletionStage<Source<ByteString, ?>>> handler) {
    return responds(
        new Payload.Bytes(mediaType),
        call ->
            handler
                .apply(call)
                .thenApply(
                    bytes ->
                        HttpResponse.create()
                            .withEntity(
                                HttpEntities.createChunked(ContentTypes.parse(mediaType), bytes))));
  }

  /** Leaves the whole response to the handler. */
  public Endpoint responds(
      Payload response, Function<AdminRequest, CompletionStage<HttpResponse>> handler) {
    return new Endpoint(
        method,
        path,
        id,
        summary,
        role,
        domainSource,
        isSensitive,
        !isUnaudited && (isSensitive || !method.equals(HttpMethods.GET)),
        parameters,
        request,
        auditedFields,
        response,
        responseHeaders,
        timeout,
        handler);
  }

  private <T> Endpoint json(JavaType type, Function<AdminRequest, CompletionStage<T>> handler) {
    return responds(
        new Payload.Json(type), call -> handler.apply(call).thenApply(AdminResponses::value));
  }
}
