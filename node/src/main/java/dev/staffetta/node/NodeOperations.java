package dev.staffetta.node;

import dev.staffetta.admin.ClusterStatus;
import dev.staffetta.admin.ClusterStatus.DestinationStatus;
import dev.staffetta.admin.ClusterStatus.ListenerStatus;
import dev.staffetta.admin.ClusterStatus.NodeStatus;
import dev.staffetta.admin.ClusterStatus.QueueStatus;
import dev.staffetta.admin.IncomingMail;
import dev.staffetta.admin.InvitedNode;
import dev.staffetta.admin.NodeChange;
import dev.staffetta.admin.Operations;
import dev.staffetta.config.Settings;
import dev.staffetta.listen.InvalidCertificateException;
import dev.staffetta.listen.Listeners;
import dev.staffetta.listen.PeerCertificates;
import dev.staffetta.listen.ServerCertificates;
import dev.staffetta.placement.NodeRecord;
import dev.staffetta.placement.NodeState;
import dev.staffetta.placement.Nodes;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.Queues;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.Scripts;
import dev.staffetta.ports.SecondFactors;
import dev.staffetta.setup.FrontDesk;
import dev.staffetta.setup.NewNodes;
import dev.staffetta.store.DiskState;
import dev.staffetta.store.Store;
import dev.staffetta.system.MailSystem;
import dev.staffetta.zone.DomainAdvice;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Implements the admin API's operations for this node. */
final class NodeOperations implements Operations {
  /** How long to wait for what is wanted of the nodes; a status is told without it, too. */
  private static final Duration RECORDS_PATIENCE = Duration.ofMillis(2_500);

  /** How long to wait for what the queues have, likewise; and how many destinations to name. */
  private static final Duration QUEUES_PATIENCE = Duration.ofMillis(2_500);

  private static final int TOP_DESTINATIONS = 5;

  private final Settings settings;
  private final Instant startedAt = Instant.now();
  private final ServerCertificates certificates;
  private final Optional<PeerCertificates> peerCertificates;
  private final Queues queues;
  private final Late<DomainAdvice> advice = new Late<>(DomainAdvice.class);
  private final Late<AppPasswords> appPasswords = new Late<>(AppPasswords.class);
  private final Late<SecondFactors> secondFactors = new Late<>(SecondFactors.class);
  private final Late<Scripts> scripts = new Late<>(Scripts.class);
  private final Late<IncomingMail> incoming = new Late<>(IncomingMail.class);

  /** Empty until it is open, which may be long before the node has its place in the cluster. */
  private volatile Optional<Store> store = Optional.empty();

  /** Empty until the node has started. */
  private volatile Optional<Parts> parts = Optional.empty();

  private volatile boolean isStopping;

  /** What there is once the node has started. */
  private record Parts(
      Store store, Nodes nodes, NewNodes newNodes, Supplier<List<Listeners.Status>> listeners) {}

  /**
   * @param peerCertificates for other nodes; empty: none
   */
  NodeOperations(
      Settings settings,
      ServerCertificates certificates,
      Optional<PeerCertificates> peerCertificates,
      Queues queues) {
    this.settings = settings;
    this.certificates = certificates;
    this.peerCertificates = peerCertificates;
    this.queues = queues;
  }

  /** The store is open from now on. */
  void hasStore(Store opened) {
    store = Optional.of(opened);
  }

  /** Accounts are there, and what comes from other servers is judged, from now on. */
  void hasMail(MailSystem mail) {
    appPasswords.isThere(mail.appPasswords());
    secondFactors.isThere(mail.secondFactors());
    scripts.isThere(mail.scripts());
    incoming.isThere(new KnownMail(mail.junkReasons(), mail.reports()));
  }

  /** The node takes mail from now on. */
  void hasStarted(
      Store store, Nodes nodes, FrontDesk desk, Supplier<List<Listeners.Status>> listeners) {
    advice.isThere(desk.domains());
    parts = Optional.of(new Parts(store, nodes, desk.newNodes(), listeners));
  }

  @Override
  public IncomingMail incomingMail() {
    return incoming.port();
  }

  /** The node takes no more mail from now on. */
  void stops() {
    isStopping = true;
  }

  @Override
  public CompletionStage<ClusterStatus> status() {
    return parts
        .map(this::status)
        .or(() -> store.map(this::waiting))
        .orElseGet(() -> CompletableFuture.completedFuture(alone()));
  }

  private CompletionStage<ClusterStatus> status(Parts there) {
    CompletionStage<List<NodeRecord>> records =
        there
            .nodes()
            .records()
            .toCompletableFuture()
            .completeOnTimeout(List.of(), RECORDS_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(unknown -> List.of());
    return there
        .nodes()
        .members()
        .thenCombine(
            records,
            (members, wanted) -> new ClusterOverview(members, wanted, there.store().lastHeard()))
        .thenCombine(
            queue(),
            (overview, queue) ->
                new ClusterStatus(
                    overview.nodes(),
                    overview.spread(),
                    overview.partitions(),
                    there.listeners().get().stream().map(this::listener).toList(),
                    overview.moves(),
                    queue));
  }

  private CompletionStage<Optional<QueueStatus>> queue() {
    return queues
        .sizes(TOP_DESTINATIONS)
        .thenApply(sizes -> Optional.of(queue(sizes, Instant.now())))
        .toCompletableFuture()
        .completeOnTimeout(Optional.empty(), QUEUES_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unknown -> Optional.empty());
  }

  private static QueueStatus queue(Queues.Sizes sizes, Instant now) {
    return new QueueStatus(
        sizes.all().messages(),
        sizes.all().recipients(),
        sizes.all().held(),
        age(sizes.all(), now),
        sizes.destinations(),
        sizes.top().stream()
            .map(
                one ->
                    new DestinationStatus(
                        one.destination(),
                        one.size().messages(),
                        one.size().recipients(),
                        one.size().held(),
                        age(one.size(), now)))
            .toList(),
        sizes.silent());
  }

  private static long age(Queues.Size size, Instant now) {
    return size.oldestMillis()
        .map(millis -> Duration.between(Instant.ofEpochMilli(millis), now).toSeconds())
        .orElse(0L);
  }

  /**
   * What the replicas here know of the others. It reads files, so it is done on a thread of its
   * own.
   */
  private CompletionStage<ClusterStatus> waiting(Store open) {
    return CompletableFuture.supplyAsync(
        () -> {
          ClusterOverview overview =
              ClusterOverview.ofOneThatWaits(
                  Nodes.report(open, settings.node().dataDirectory(), isStopping),
                  open.lastHeard());
          return new ClusterStatus(
              overview.nodes(),
              List.of(),
              overview.partitions(),
              List.of(),
              overview.moves(),
              Optional.empty());
        });
  }

  /** Before the store is open the node knows of itself only. */
  private ClusterStatus alone() {
    return new ClusterStatus(
        List.of(
            new NodeStatus(
                settings.node().name(),
                isStopping ? "stopping" : "starting",
                "unknown",
                "none",
                false,
                Version.text(),
                ProcessHandle.current().pid(),
                Duration.between(startedAt, Instant.now()).toSeconds(),
                0,
                0,
                0,
                0,
                0,
                0)),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  @Override
  public CompletionStage<String> changeNode(String name, NodeChange change, boolean force) {
    NodeState wanted =
        switch (change) {
          case DRAIN -> NodeState.DRAINING;
          case RESUME -> NodeState.JOINED;
          case REMOVE -> NodeState.REMOVING;
        };
    return parts.map(there -> there.nodes().change(name, wanted, force)).orElseGet(this::notYet);
  }

  @Override
  public CompletionStage<InvitedNode> inviteNode(Optional<String> name) {
    return parts.map(there -> there.newNodes().invite(name)).orElseGet(this::notYet);
  }

  @Override
  public DomainAdvice domainAdvice() {
    return advice.port();
  }

  @Override
  public AppPasswords appPasswords() {
    return appPasswords.port();
  }

  @Override
  public SecondFactors secondFactors() {
    return secondFactors.port();
  }

  @Override
  public Scripts scripts() {
    return scripts.port();
  }

  private <T> CompletionStage<T> notYet() {
    return CompletableFuture.failedStage(
        new Refusal(Refusal.Code.UNAVAILABLE, "this node has not yet joined its cluster"));
  }

  private ListenerStatus listener(Listeners.Status listener) {
    return new ListenerStatus(
        settings.node().name(),
        listener.service().key(),
        host(listener.address().getAddress()),
        listener.address().getPort(),
        listener.service().tls(),
        listener.connections());
  }

  private static String host(InetAddress address) {
    return address.isAnyLocalAddress() ? "*" : address.getHostAddress();
  }

  @Override
  public boolean isReady() {
    return !isStopping
        && parts
            .filter(there -> there.store().diskState() == DiskState.ROOMY)
            .filter(there -> there.nodes().state() == NodeState.JOINED)
            .isPresent();
  }

  /** Reads files, so it is done on a thread of its own. */
  @Override
  public CompletionStage<String> reloadTls() {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            certificates.reload();
            if (peerCertificates.isPresent()) {
              peerCertificates.get().reload();
            }
          } catch (InvalidCertificateException e) {
            throw new Refusal(
                Refusal.Code.CANNOT, "TLS goes on with the old certificate: " + e.getMessage());
          }
          X509Certificate now = certificates.certificate();
          return now.getSubjectX500Principal().getName()
              + ", good until "
              + now.getNotAfter().toInstant();
        });
  }
}
