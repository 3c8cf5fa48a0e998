package dev.staffetta.admin;

import dev.staffetta.ports.Directory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;
import org.apache.pekko.stream.Materializer;
import scala.concurrent.duration.Duration;

/**
 * Serves the {@link RouteTable}: finds a request's entry, authenticates, authorizes, and runs it.
 */
final class AdminDispatcher extends AllDirectives {
  private final RouteTable table;
  private final Directory directory;
  private final AdminToken token;
  private final AdminToken metricsToken;

  AdminDispatcher(
      RouteTable table, Directory directory, AdminToken token, AdminToken metricsToken) {
    this.table = table;
    this.directory = directory;
    this.token = token;
    this.metricsToken = metricsToken;
  }

  Route route() {
    return extractMaterializer(materializer -> extractRequest(http -> route(http, materializer)));
  }

  private Route route(HttpRequest http, Materializer materializer) {
    List<RouteTable.Match> fitting = table.find(http.getUri());
    Optional<RouteTable.Match> match =
        fitting.stream().filter(one -> one.endpoint().method().equals(http.method())).findFirst();
    Role role =
        match
            .map(one -> one.endpoint().role())
            .orElse(http.getUri().getPathString().startsWith("/v1") ? Role.OPERATOR : Role.ANYONE);
    Optional<Caller> caller = authenticate(http, role);
    if (caller.isEmpty()) {
      return complete(AdminResponses.unauthorized());
    }
    if (match.isEmpty()) {
      return complete(
          fitting.isEmpty()
              ? AdminResponses.message(StatusCodes.NOT_FOUND, "no such path in the admin API")
              : AdminResponses.message(StatusCodes.METHOD_NOT_ALLOWED, "not allowed here"));
    }
    AdminRequest request = new AdminRequest(match.get(), http, caller.get(), materializer);
    return request
        .endpoint()
        .timeout()
        .map(
            limit ->
                withRequestTimeout(
                    Duration.fromNanos(limit.toNanos()), () -> completeWithFuture(run(request))))
        .orElseGet(() -> completeWithFuture(run(request)));
  }

  private Optional<Caller> authenticate(HttpRequest http, Role role) {
    String header = http.getHeader("Authorization").map(HttpHeader::value).orElse("");
    if (token.isIn(header) || (role == Role.MONITOR && metricsToken.isIn(header))) {
      return Optional.of(Caller.ROOT);
    }
    return role == Role.ANYONE ? Optional.of(Caller.ANONYMOUS) : Optional.empty();
  }

  private CompletionStage<HttpResponse> run(AdminRequest request) {
    return CompletableFuture.completedStage(request)
        .thenAccept(Authorizer::check)
        .thenCompose(allowed -> readInput(request))
        .thenCompose(read -> findAccount(request))
        .thenCompose(found -> request.endpoint().handler().apply(request))
        .thenApply(response -> response.addHeaders(request.responseHeaders()))
        .exceptionally(AdminResponses::failure);
  }

  private CompletionStage<Void> findAccount(AdminRequest request) {
    if (!request.pathParameters().containsKey(PathTemplate.ACCOUNT)) {
      return CompletableFuture.completedStage(null);
    }
    return directory
        .requireAccount(AddressValidator.address(request.path(PathTemplate.ACCOUNT)))
        .thenAccept(request::setAccount);
  }

  private static CompletionStage<Void> readInput(AdminRequest request) {
    for (Parameter parameter : request.endpoint().parameters()) {
      if (parameter.isRequired() && request.query(parameter.name()).isEmpty()) {
        throw new IllegalArgumentException("bad request: '" + parameter.name() + "' is missing");
      }
    }
    Payload body = request.endpoint().request();
    if (body instanceof Payload.None || body instanceof Payload.Bytes) {
      return CompletableFuture.completedStage(null);
    }
    return Unmarshaller.entityToString()
        .unmarshal(request.http().entity(), request.materializer())
        .exceptionally(
            failure -> {
              throw new IllegalArgumentException(
                  "bad request: the body is incomplete, or larger than admin.max-request-size",
                  failure);
            })
        .thenAccept(request::setText);
  }
}
