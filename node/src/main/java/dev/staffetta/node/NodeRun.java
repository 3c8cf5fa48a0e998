package dev.staffetta.node;

import dev.staffetta.admin.AdminServer;
import dev.staffetta.admin.AdminToken;
import dev.staffetta.admin.MetricsPage;
import dev.staffetta.cluster.CannotJoinException;
import dev.staffetta.cluster.ClusterActors;
import dev.staffetta.cluster.Handover;
import dev.staffetta.cluster.PeerTls;
import dev.staffetta.config.Service;
import dev.staffetta.config.Settings;
import dev.staffetta.listen.BindFailure;
import dev.staffetta.listen.Listeners;
import dev.staffetta.listen.ServerCertificates;
import dev.staffetta.metrics.NodeMetrics;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Queues;
import dev.staffetta.relay.ShardedRelayQueues;
import dev.staffetta.setup.FrontDesk;
import dev.staffetta.store.Store;
import io.micrometer.core.instrument.Gauge;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incarnation of a node in its cluster, from the start of its actor system to its termination.
 * A node that has been marked down ends this incarnation and starts another on the same directory.
 *
 * <p>It starts bottom-up: actor system, admin API (which reports the node alive from then on),
 * store and cluster, mail system, listeners. It stops in reverse order.
 */
final class NodeRun {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);

  /** How long opening a listener or the admin API may take. */
  private static final Duration BIND_PATIENCE = Duration.ofSeconds(30);

  /**
   * What all lives of a node have in common.
   *
   * @param isClosed whether it lets nobody in but who administers it
   */
  record Setup(
      Settings settings,
      NodeDirectory directory,
      AdminToken token,
      AdminToken metricsToken,
      ServerCertificates certificates,
      Optional<PeerTls> peerTls,
      boolean isClosed) {}

  /** Why a life ends before anybody asked for it. */
  sealed interface Ending {
    String why();

    /** The store cannot go on, and neither can the process. */
    record Failure(String why) implements Ending {}

    /** The cluster goes on without this node, which may join again. */
    record GivenUp(String why) implements Ending {}
  }

  private final Setup setup;
  private final ShutdownSteps steps = new ShutdownSteps();
  private final CompletableFuture<Ending> ended = new CompletableFuture<>();

  /** Whether the actors have begun to end. */
  private final AtomicBoolean areEnding = new AtomicBoolean();

  private final Late<Directory> mailDirectory = new Late<>(Directory.class);
  private final Late<Queues> queues = new Late<>(Queues.class);
  private final NodeOperations operations;
  private final NodeMetrics metrics;
  private final ActorSystem<Void> system;
  private final AdminServer admin;
  private final Backend backend;
  private final DrainableListeners listeners;

  private NodeRun(Setup setup, CompletionStage<?> stopAsked) throws StartFailure {
    this.setup = setup;
    this.operations =
        new NodeOperations(
            setup.settings(),
            setup.certificates(),
            setup.peerTls().map(PeerTls::certificates),
            queues.port());
    this.metrics = new NodeMetrics(Version.text(), setup.directory().path());
    steps.addClosing("metrics", metrics::close);
    metrics.certificateEnds("mail", () -> setup.certificates().firstToEnd());
    setup
        .peerTls()
        .ifPresent(
            tls ->
                metrics.certificateEnds("nodes", () -> tls.certificates().current().firstToEnd()));
    try {
      this.system = startActors();
      this.admin = startAdmin();
      this.backend =
          Backend.start(
              setup.settings(),
              setup.peerTls(),
              system,
              setup.directory().path(),
              steps,
              ended::complete,
              operations::hasStore,
              stopAsked,
              new ShardedRelayQueues.Metering(
                  metrics.registry(), setup.settings().admin().metrics().destinations()));
      makeFirstDomain(stopAsked);
      mailDirectory.isThere(backend.mail().directory());
      queues.isThere(backend.mail().queues());
      operations.hasMail(backend.mail());
      FrontDesk desk = openDesk();
      this.listeners = startListeners(desk);
      operations.hasStarted(backend.store(), backend.mail().nodes(), desk, listeners::status);
      backend.mail().nodes().follow(listeners::follow);
    } catch (StartFailure e) {
      throw ended(e);
    } catch (RuntimeException e) {
      // What is asked of actors that have ended, or do so just now, fails in many ways.
      if (isGivenUp()) {
        throw ended(new StartFailure(ended.join().why(), e));
      }
      steps.run(setup.settings().node().shutdownDeadline());
      throw e;
    } catch (Error e) {
      steps.run(setup.settings().node().shutdownDeadline());
      throw e;
    }
  }

  private void makeFirstDomain(CompletionStage<?> stopAsked) throws StartFailure {
    try {
      FirstDomain.createIfExpected(
          setup.settings().node().dataDirectory(),
          backend.mail().directory(),
          CompletableFuture.anyOf(stopAsked.toCompletableFuture(), ended));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartFailure("interrupted", e);
    }
  }

  /** Whether its actors end unasked; waits until they have. */
  private boolean isGivenUp() {
    return (ended.isDone() || areEnding.get()) && ended.join() instanceof Ending.GivenUp;
  }

  /** What does not close would stand in another life's way: then there is none in this process. */
  private StartFailure ended(StartFailure failure) {
    boolean isGivenUp =
        isGivenUp()
            || (failure.getCause() instanceof CannotJoinException cannot
                && cannot.isWorthAnother());
    List<String> open = steps.run(setup.settings().node().shutdownDeadline());
    if (open.isEmpty()) {
      return new StartFailure(failure.getMessage(), failure.getCause(), isGivenUp);
    }
    return new StartFailure(
        "%s; could not close: %s".formatted(failure.getMessage(), String.join(", ", open)),
        failure.getCause());
  }

  /**
   * Begins a life and returns when the node takes mail, however long it has to wait for its
   * cluster.
   *
   * @param stopAsked completes when the node is to stop, started or not
   * @throws StartFailure when it cannot; nothing of it is left running
   */
  static NodeRun start(Setup setup, CompletionStage<?> stopAsked) throws StartFailure {
    long begin = System.nanoTime();
    NodeRun run = new NodeRun(setup, stopAsked);
    LOG.info(
        "{} is up after {} ms; data in {}, admin API on {}",
        setup.settings().node().name(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
        setup.directory().path().toAbsolutePath().normalize(),
        run.adminUrl());
    return run;
  }

  private ActorSystem<Void> startActors() throws StartFailure {
    ActorSystem<Void> started;
    try {
      started = ClusterActors.start(setup.settings(), setup.peerTls());
    } catch (CannotJoinException e) {
      throw new StartFailure(e.getMessage(), e);
    }
    steps.add("actors", left -> terminate(started));
    CoordinatedShutdown.get(started)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "note that the actors end",
            () -> {
              areEnding.set(true);
              return CompletableFuture.completedStage(Done.getInstance());
            });
    started
        .getWhenTerminated()
        .thenRun(() -> ended.complete(new Ending.GivenUp("its cluster has given it up")));
    return started;
  }

  private static CompletionStage<Done> terminate(ActorSystem<Void> system) {
    return CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.actorSystemTerminateReason());
  }

  private AdminServer startAdmin() throws StartFailure {
    AdminServer started =
        await(
            AdminServer.start(
                    system,
                    setup.settings().admin(),
                    setup.token(),
                    mailDirectory.port(),
                    queues.port(),
                    operations,
                    new MetricsPage(setup.metricsToken(), metrics::page),
                    ClusterPage.of(setup.directory().path(), system))
                .exceptionallyCompose(this::adminFailure));
    // It answers that the node is alive until the actors end, and itself with them.
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "end the admin API",
            () -> stopAdmin(started));
    try {
      setup.directory().writeAdminUrl(started.url());
    } catch (IOException e) {
      throw new StartFailure(
          "cannot write to " + setup.directory().path() + ": " + e.getMessage(), e);
    }
    return started;
  }

  private CompletionStage<Done> stopAdmin(AdminServer server) {
    try {
      setup.directory().removeAdminUrl();
    } catch (IOException e) {
      LOG.warn("Cannot remove {}: {}", NodeDirectory.ADMIN_URL, e.toString());
    }
    return server.stop(Duration.ofSeconds(1)).thenApply(ended -> Done.getInstance());
  }

  private CompletionStage<AdminServer> adminFailure(Throwable failure) {
    return CompletableFuture.failedStage(
        new IllegalStateException(
            "cannot listen on %s port %d for the admin API: %s or change"
                    .formatted(
                        setup.settings().admin().address(),
                        setup.settings().admin().port(),
                        BindFailure.explain(failure))
                + " staffetta.admin",
            failure));
  }

  private FrontDesk openDesk() {
    return FrontDesk.open(
        system,
        setup.settings(),
        HostName.of(setup.settings().node()),
        backend.mail(),
        backend.store(),
        setup.certificates(),
        metrics.registry());
  }

  private DrainableListeners startListeners(FrontDesk desk) throws StartFailure {
    Settings settings = setup.settings();
    DrainableListeners started =
        new DrainableListeners(
            () ->
                Listeners.start(
                    system,
                    setup.isClosed() ? settings.listeners().closed() : settings.listeners(),
                    settings.tls(),
                    setup.certificates(),
                    Protocols.of(
                        settings,
                        HostName.of(settings.node()),
                        backend.mail(),
                        desk,
                        system,
                        metrics.registry()),
                    metrics.registry()),
            settings.node().shutdownDeadline());
    for (Service service : Service.values()) {
      Gauge.builder("staffetta.sessions", started, all -> sessions(all, service))
          .description("Sessions open now")
          .tag("service", service.key())
          .register(metrics.registry());
    }
    await(started.start());
    steps.add("listeners", left -> started.stop(left.dividedBy(2)));
    // Sessions go on while what they use moves to other nodes; then they are told to go there too.
    steps.add(
        "leaderships",
        left -> {
          backend.mail().nodes().stopping();
          return backend
              .mail()
              .settle()
              .thenCompose(settled -> Handover.of(backend.store(), left.dividedBy(4)));
        });
    steps.add("acceptors", left -> started.unbind());
    // The actors of a node that is given up end first: its next life needs the ports.
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "take no connections", started::unbind);
    return started;
  }

  private static double sessions(DrainableListeners listeners, Service service) {
    return listeners.status().stream()
        .filter(status -> status.service() == service)
        .mapToInt(Listeners.Status::connections)
        .sum();
  }

  /** Not for what can never come: who has ended already is not waited for. */
  private <T> T await(CompletionStage<T> stage) throws StartFailure {
    CompletableFuture<T> wanted = stage.toCompletableFuture();
    try {
      CompletableFuture.anyOf(wanted, ended).get(BIND_PATIENCE.toSeconds(), TimeUnit.SECONDS);
      if (!wanted.isDone()) {
        throw new StartFailure(ended.join().why());
      }
      return wanted.join();
    } catch (ExecutionException e) {
      throw new StartFailure(e.getCause().getMessage(), e.getCause());
    } catch (TimeoutException e) {
      throw new StartFailure("not started after " + BIND_PATIENCE.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartFailure("interrupted", e);
    }
  }

  /** Completes when it cannot go on. */
  CompletionStage<Ending> ended() {
    return ended;
  }

  Store store() {
    return backend.store();
  }

  ActorSystem<Void> system() {
    return system;
  }

  URI adminUrl() {
    return URI.create(admin.url());
  }

  List<Listeners.Status> listeners() {
    return listeners.status();
  }

  Directory directory() {
    return mailDirectory.port();
  }

  /**
   * Stops in order, within the deadline of the settings.
   *
   * @return what did not close and may stand in another life's way
   */
  List<String> stop() {
    operations.stops();
    return steps.run(setup.settings().node().shutdownDeadline());
  }
}
