package dev.staffetta.admin;

import dev.staffetta.ports.Directory;
import dev.staffetta.ports.QueueAdmin;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.MethodRejection;
import org.apache.pekko.http.javadsl.server.Rejection;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.StringUnmarshallers;

/**
 * The routes of the admin API. {@code docs/admin-api.md} lists them for its users.
 *
 * <p>{@code /alive} and {@code /ready} need no authentication, {@code /metrics} also accepts a
 * token of its own, and everything else requires the admin token.
 */
final class AdminRoutes extends AdminDirectives {
  private final DomainRoutes domains;
  private final AccountRoutes accounts;
  private final AccountLoginRoutes logins;
  private final SieveScriptRoutes rules;
  private final SenderListRoutes senders;
  private final AliasRoutes aliases;
  private final QueueRoutes queues;
  private final InboundMailRoutes incoming;
  private final AdminOperations operations;
  private final AdminToken token;
  private final MetricsRoute metrics;

  AdminRoutes(
      Directory directory,
      QueueAdmin queues,
      AdminOperations operations,
      AdminToken token,
      MetricsRoute metrics) {
    this.domains = new DomainRoutes(directory, operations::domainAdvice);
    this.accounts = new AccountRoutes(directory);
    this.logins = new AccountLoginRoutes(operations.appPasswords(), operations.secondFactors());
    this.rules = new SieveScriptRoutes(directory, operations.scripts());
    this.senders = new SenderListRoutes(directory, operations.senderLists());
    this.aliases = new AliasRoutes(directory);
    this.queues = new QueueRoutes(queues);
    this.incoming = new InboundMailRoutes(operations.incomingMail());
    this.operations = operations;
    this.token = token;
    this.metrics = metrics;
  }

  Route route() {
    Supplier<Route> all =
        () ->
            concat(
                health(),
                metrics.route(),
                pathPrefix("v1", () -> authorized(this::administration)));
    return handleRejections(rejections(), () -> handleExceptions(exceptions(), all));
  }

  private Route health() {
    return concat(
        path("alive", () -> get(() -> complete(StatusCodes.OK, "alive\n"))),
        path("ready", () -> get(this::readiness)));
  }

  private Route readiness() {
    return operations.isReady()
        ? complete(StatusCodes.OK, "ready\n")
        : complete(StatusCodes.SERVICE_UNAVAILABLE, "not ready\n");
  }

  private Route authorized(Supplier<Route> inner) {
    return optionalHeaderValueByName(
        "Authorization",
        header ->
            header.filter(token::isIn).isPresent()
                ? inner.get()
                : complete(AdminResponses.unauthorized()));
  }

  private Route administration() {
    return concat(
        path("status", () -> get(() -> respond(operations::status))),
        path("tls-reload", () -> post(() -> respond(this::reloadTls))),
        pathPrefix("store", () -> path("verify", () -> post(this::verifyStore))),
        path("invitations", () -> post(this::inviteNode)),
        pathPrefix("nodes", () -> pathPrefix(this::node)),
        domains.route(),
        accounts.route(),
        logins.route(),
        rules.route(),
        senders.route(),
        aliases.route(),
        queues.route(),
        incoming.route());
  }

  private CompletionStage<Map<String, String>> reloadTls() {
    return operations.reloadTls().thenApply(sentence -> Map.of("tls", sentence));
  }

  private Route verifyStore() {
    return parameterOptional(
        StringUnmarshallers.INTEGER,
        "partition",
        partition -> respond(() -> operations.verifyStore(partition)));
  }

  private Route inviteNode() {
    return parameterOptional("name", name -> respond(() -> operations.inviteNode(name)));
  }

  private Route node(String name) {
    return concat(
        path("drain", () -> post(() -> changeNode(name, NodeChange.DRAIN, false))),
        path("resume", () -> post(() -> changeNode(name, NodeChange.RESUME, false))),
        pathEnd(
            () ->
                delete(
                    () ->
                        parameterOptional(
                            StringUnmarshallers.BOOLEAN,
                            "force",
                            force -> changeNode(name, NodeChange.REMOVE, force.orElse(false))))));
  }

  private Route changeNode(String name, NodeChange change, boolean force) {
    return respond(
        () ->
            operations
                .changeNode(name, change, force)
                .thenApply(sentence -> Map.of("message", sentence)));
  }

  private ExceptionHandler exceptions() {
    return ExceptionHandler.newBuilder()
        .matchAny(failure -> complete(AdminResponses.failure(failure)))
        .build();
  }

  private RejectionHandler rejections() {
    return RejectionHandler.newBuilder()
        .handleAll(
            MethodRejection.class,
            all ->
                complete(
                    AdminResponses.message(StatusCodes.METHOD_NOT_ALLOWED, "not allowed here")))
        .handleAll(
            Rejection.class,
            all ->
                complete(
                    AdminResponses.message(
                        StatusCodes.BAD_REQUEST, "bad request: " + all.get(0).toString())))
        .handleNotFound(
            complete(
                AdminResponses.message(StatusCodes.NOT_FOUND, "no such path in the admin API")))
        .build();
  }
}
