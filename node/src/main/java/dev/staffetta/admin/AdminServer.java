package dev.staffetta.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.admin.cluster.AdminOperations;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.RouteTable;
import dev.staffetta.config.AdminSettings;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.QuotaAdministration;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server of the admin API. */
public final class AdminServer {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private final ServerBinding binding;

  /** The same for browsers, where they refuse the port. */
  private final Optional<ServerBinding> forBrowsers;

  private final AdminDispatcher dispatcher;

  private AdminServer(
      ServerBinding binding, Optional<ServerBinding> forBrowsers, AdminDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.binding = binding;
    this.forBrowsers = forBrowsers;
  }

  /** Where the metrics are written: it asks the store, which may take a lock. */
  private static Executor blocking(ActorSystem<?> system) {
    return system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Listens, without a page. */
  public static CompletionStage<AdminServer> start(
      ActorSystem<?> system,
      AdminSettings settings,
      AdminToken token,
      Directory directory,
      QueueAdmin queues,
      AdminOperations operations,
      MetricsEndpoint metrics) {
    return start(
        system, settings, token, directory, queues, operations, metrics, AdminConsole.NONE);
  }

  /** Listens; fails when the address is not to be had. */
  public static CompletionStage<AdminServer> start(
      ActorSystem<?> system,
      AdminSettings settings,
      AdminToken token,
      Directory directory,
      QueueAdmin queues,
      AdminOperations operations,
      MetricsEndpoint metrics,
      AdminConsole page) {
    Config limits =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.http.server.remote-address-attribute",
                true,
                "pekko.http.server.max-connections",
                settings.maxConnections(),
                "pekko.http.server.idle-timeout",
                settings.idleTimeout().toMillis() + "ms",
                "pekko.http.server.parsing.max-content-length",
                settings.maxRequestSizeInBytes()));
    RouteTable table =
        AdminRoutes.table(
            directory,
            queues,
            operations,
            () -> CompletableFuture.supplyAsync(metrics.text(), blocking(system)));
    AdminServices services = operations.services();
    AdminDispatcher dispatcher =
        new AdminDispatcher(
            table,
            directory,
            services,
            new AdminAuthenticator(token, metrics.token(), services.supplier(AccessControl.class)),
            settings.maxRequestSizeInBytes());
    Function<HttpRequest, CompletionStage<HttpResponse>> handler =
        Directives.concat(
                page.route(),
                new AdminConsoleCors(page.neighbours()).around(dispatcher.route(false)))
            .handler(system);
    ServerSettings http = ServerSettings.create(limits.withFallback(system.settings().config()));
    IntFunction<CompletionStage<ServerBinding>> bind =
        port ->
            Http.get(system).newServerAt(settings.address(), port).withSettings(http).bind(handler);
    CompletionStage<ServerBinding> api = bind.apply(settings.port());
    return AdminConsolePort.isBlocked(settings.port())
        ? api.thenCompose(
            binding ->
                forBrowsers(bind).thenApply(more -> new AdminServer(binding, more, dispatcher)))
        : api.thenApply(binding -> new AdminServer(binding, Optional.empty(), dispatcher));
  }

  /** Without a page all goes on: its port may be somebody else's. */
  private static CompletionStage<Optional<ServerBinding>> forBrowsers(
      IntFunction<CompletionStage<ServerBinding>> bind) {
    return bind.apply(AdminConsolePort.alternatePort())
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              LOG.warn(
                  "the admin console is unavailable to browsers: cannot bind port {}, and"
                      + " browsers block the admin port",
                  AdminConsolePort.alternatePort());
              return Optional.empty();
            });
  }

  /** Where it listens: the port that was chosen if 0 was asked for. */
  public InetSocketAddress address() {
    return binding.localAddress();
  }

  /** The same API for the public web listener. */
  public Route httpsRoute() {
    return dispatcher.route(true);
  }

  /** The quota routes, for IMAP. */
  public QuotaAdministration quotaAdministration(Materializer materializer) {
    return new AdminApiQuotas(dispatcher, materializer);
  }

  /** Its address for a client. */
  public String url() {
    InetSocketAddress address = address();
    String host =
        address.getAddress().isAnyLocalAddress()
            ? "127.0.0.1"
            : address.getAddress().getHostAddress();
    return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  /** Takes no more requests; answers those under way within the deadline. */
  public CompletionStage<Void> stop(Duration deadline) {
    forBrowsers.ifPresent(page -> page.terminate(deadline));
    return binding.terminate(deadline).thenApply(terminated -> null);
  }
}
