package dev.staffetta.relay;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.relay.RelayQueueCommand.Accept;
import dev.staffetta.relay.RelayQueueCommand.ApplyOperation;
import dev.staffetta.relay.RelayQueueCommand.AttemptCompleted;
import dev.staffetta.relay.RelayQueueCommand.ConnectFailed;
import dev.staffetta.relay.RelayQueueCommand.ConnectionEnded;
import dev.staffetta.relay.RelayQueueCommand.ConnectionIdle;
import dev.staffetta.relay.RelayQueueCommand.ConnectionLimitReached;
import dev.staffetta.relay.RelayQueueCommand.ConnectionReady;
import dev.staffetta.relay.RelayQueueCommand.ConnectionThrottled;
import dev.staffetta.relay.RelayQueueCommand.Drain;
import dev.staffetta.relay.RelayQueueCommand.DsnCompleted;
import dev.staffetta.relay.RelayQueueCommand.DueItemsLoaded;
import dev.staffetta.relay.RelayQueueCommand.DuplicateChecked;
import dev.staffetta.relay.RelayQueueCommand.ExpiredItemsLoaded;
import dev.staffetta.relay.RelayQueueCommand.GetSizes;
import dev.staffetta.relay.RelayQueueCommand.HoldStepCompleted;
import dev.staffetta.relay.RelayQueueCommand.InitialScanCompleted;
import dev.staffetta.relay.RelayQueueCommand.ListItems;
import dev.staffetta.relay.RelayQueueCommand.NotAttempted;
import dev.staffetta.relay.RelayQueueCommand.OperationItemsLoaded;
import dev.staffetta.relay.RelayQueueCommand.ReadFailed;
import dev.staffetta.relay.RelayQueueCommand.RefreshHolds;
import dev.staffetta.relay.RelayQueueCommand.RetryDsn;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.RelayQueueCommand.StoreChecked;
import dev.staffetta.relay.RelayQueueCommand.SweepSender;
import dev.staffetta.relay.RelayQueueCommand.TenantThrottled;
import dev.staffetta.relay.RelayQueueCommand.ThrottledItemsLoaded;
import dev.staffetta.relay.RelayQueueCommand.Trace;
import dev.staffetta.relay.RelayQueueCommand.Wake;
import dev.staffetta.relay.RelayQueueCommand.Write;
import dev.staffetta.relay.route.RouteName;
import dev.staffetta.sharding.CommandBatch;
import dev.staffetta.sharding.EntityBacklogLimiter;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityHost;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.store.content.SmallContent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbound mail queue of one partition. Owns its items, which are keys of the partition ({@link
 * QueueKeys}); a {@link QueueChange} takes the sequence number that fences the write, and carries
 * the keys. Only due items are held in memory, one page per destination.
 *
 * <p><b>Crashes.</b> An item exists from the write that accepts it until the write that finishes
 * it. A message in flight is sent again; it is duplicated only if the remote server had accepted it
 * and the reply was not yet persisted (RFC 1047). A DSN is due from the write that records it until
 * it is sent; if it is sent again, it is recognized by its content id.
 */
final class RelayQueue extends StoredEntity<RelayQueueCommand, QueueChange, QueueState, Instant> {
  private static final Logger log = LoggerFactory.getLogger(RelayQueue.class);

  private static final int SWEEP_BATCH_SIZE = 50;
  private static final int SNAPSHOT_EVERY = 500;
  private static final int BATCH_BYTES = 512 * 1024;
  private static final Duration INITIAL_SCAN_RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(10);

  private final EntityHost<RelayQueueCommand> entityHost;

  // This and the following fields belong to this incarnation, and are used only on the actor's
  // thread.

  private final QueueContext queueContext;
  private final QueueWriter writer;
  private final QueueDestinations destinations;
  private final DsnDispatcher dsnDispatcher;
  private final QueueConnectionManager connections;
  private final QueueHoldHandler senderHolds;
  private final QueueScheduler scheduler;
  private final ThrottledMailExpiry throttledExpiry;
  private final QueueAdminHandler adminHandler;
  private final Map<ContentId, List<Accept>> pendingAcceptsByItem = new HashMap<>();

  /** Limits the backlog of messages being accepted. */
  private final EntityBacklogLimiter acceptBacklog = new EntityBacklogLimiter();

  private final List<EntityRequest<?>> requestsAwaitingScan = new ArrayList<>();
  private boolean isInitialScanDone;
  private DuplicateContentFilter duplicateFilter = DuplicateContentFilter.unknown();

  private final CommandHandler<RelayQueueCommand, QueueChange, QueueState> commandHandler;

  /** Creates the queue of a partition, whose id is {@code #} followed by the partition number. */
  static Behavior<RelayQueueCommand> create(
      String id, QueueContext.Dependencies dependencies, EntityHost<RelayQueueCommand> entityHost) {
    return start(
        RelayQueueCommand.class, start -> new RelayQueue(id, dependencies, entityHost, start));
  }

  /** The pseudo-account that owns a queue's contents. */
  static AccountId owner(String id) {
    return new AccountId("queue@" + id);
  }

  /** The partition of the queue with this {@link #owner}. */
  static int partitionOf(AccountId owner) {
    return Integer.parseInt(owner.domain().substring(1));
  }

  private RelayQueue(
      String id,
      QueueContext.Dependencies dependencies,
      EntityHost<RelayQueueCommand> entityHost,
      StartContext<RelayQueueCommand> start) {
    super(
        "RelayQueue|" + id,
        start,
        entityHost,
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.entityHost = entityHost;
    this.queueContext =
        new QueueContext(
            id,
            owner(id),
            dependencies,
            start.context(),
            start.timers(),
            new QueueItemTransitions(
                dependencies.schedule(),
                () -> ThreadLocalRandom.current().nextDouble(),
                dependencies.clockLead()));
    this.writer = new QueueWriter(start.context(), start.timers(), this::enqueue);
    this.destinations = new QueueDestinations(queueContext);
    this.dsnDispatcher = new DsnDispatcher(queueContext, writer, destinations);
    this.senderHolds = new QueueHoldHandler(queueContext, writer, destinations, dsnDispatcher);
    this.connections =
        new QueueConnectionManager(queueContext, writer, destinations, dsnDispatcher, senderHolds);
    this.scheduler = new QueueScheduler(queueContext, destinations, connections, dsnDispatcher);
    this.throttledExpiry =
        new ThrottledMailExpiry(queueContext, writer, destinations, dsnDispatcher);
    this.adminHandler = new QueueAdminHandler(queueContext, writer, destinations, dsnDispatcher);
    this.commandHandler = buildCommandHandler();
  }

  @Override
  public QueueState emptyState() {
    return new QueueState(0);
  }

  @Override
  protected Instant decisionContext(long lastChange) {
    return queueContext.now();
  }

  /** Batches are sized for the message contents that the queue accepts. */
  @Override
  protected int batchBytes() {
    return BATCH_BYTES;
  }

  @Override
  protected void decide(
      CommandBatch<QueueState, QueueChange, Instant> batch,
      EntityCommand<QueueState, QueueChange, Instant, ?> command) {
    boolean isRefused =
        batch.take(command).filter(EntityReply.Refused.class::isInstance).isPresent();
    if (command instanceof Write<?> write) {
      if (isRefused) {
        write.refused().run();
      } else {
        batch.afterWrite(write.then());
      }
    }
  }

  @Override
  protected Effect<QueueChange, QueueState> onOther(QueueState state, RelayQueueCommand message) {
    return commandHandler.apply(state, message);
  }

  private CommandHandler<RelayQueueCommand, QueueChange, QueueState> buildCommandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Accept.class, command -> runWithoutEvent(() -> onAccept(command)))
        .onCommand(
            DuplicateChecked.class, command -> runWithoutEvent(() -> onDuplicateChecked(command)))
        .onCommand(Wake.class, command -> runWithoutEvent(destinations::scheduleDispatch))
        .onCommand(
            InitialScanCompleted.class,
            command -> runWithoutEvent(() -> onInitialScanCompleted(command)))
        .onCommand(
            DueItemsLoaded.class, command -> runWithoutEvent(() -> scheduler.onLoaded(command)))
        .onCommand(
            ConnectionReady.class, command -> runWithoutEvent(() -> connections.onReady(command)))
        .onCommand(
            AttemptCompleted.class, command -> runWithoutEvent(() -> connections.onSent(command)))
        .onCommand(
            ConnectionThrottled.class,
            command -> runWithoutEvent(() -> connections.onThrottled(command)))
        .onCommand(
            TenantThrottled.class,
            command -> runWithoutEvent(() -> connections.onTenantThrottled(command)))
        .onCommand(
            ThrottledItemsLoaded.class,
            command -> runWithoutEvent(() -> throttledExpiry.onLoaded(command)))
        .onCommand(Drain.class, command -> runWithoutEvent(() -> connections.onDrain(command)))
        .onCommand(
            NotAttempted.class,
            command -> runWithoutEvent(() -> connections.onNotAttempted(command)))
        .onCommand(
            ConnectionIdle.class, command -> runWithoutEvent(() -> connections.onIdle(command)))
        .onCommand(
            ConnectFailed.class,
            command -> runWithoutEvent(() -> connections.onConnectFailed(command)))
        .onCommand(
            ConnectionLimitReached.class,
            command -> runWithoutEvent(() -> connections.onConnectionLimitReached(command)))
        .onCommand(
            ConnectionEnded.class, command -> runWithoutEvent(() -> connections.onEnded(command)))
        .onCommand(
            DsnCompleted.class, command -> runWithoutEvent(() -> dsnDispatcher.onReported(command)))
        .onCommand(
            RetryDsn.class, command -> runWithoutEvent(() -> dsnDispatcher.send(command.item())))
        .onCommand(
            ExpiredItemsLoaded.class,
            command -> runWithoutEvent(() -> onExpiredItemsLoaded(command)))
        .onCommand(ListItems.class, command -> runWithoutEvent(() -> adminHandler.onList(command)))
        .onCommand(Trace.class, command -> runWithoutEvent(() -> adminHandler.onTrace(command)))
        .onCommand(ReadFailed.class, command -> runWithoutEvent(() -> refuse(command.question())))
        .onCommand(GetSizes.class, command -> runWithoutEvent(() -> adminHandler.onSizes(command)))
        .onCommand(ApplyOperation.class, command -> runWithoutEvent(() -> onOperate(command)))
        .onCommand(
            OperationItemsLoaded.class,
            command -> runWithoutEvent(() -> adminHandler.onOperationItemsLoaded(command)))
        .onCommand(
            RefreshHolds.class, command -> runWithoutEvent(() -> senderHolds.onRefresh(command)))
        .onCommand(
            SweepSender.class, command -> runWithoutEvent(() -> senderHolds.onSweep(command)))
        .onCommand(HoldStepCompleted.class, command -> runWithoutEvent(command.next()))
        .onCommand(Signal.class, signal -> runWithoutEvent(() -> onSignal(signal)))
        .build();
  }

  @Override
  protected void recovered(QueueState state) {
    queueContext.means().running().started(queueContext.id(), queueContext.context().getSelf());
    start();
  }

  private Effect<QueueChange, QueueState> runWithoutEvent(Runnable action) {
    action.run();
    return Effect().none();
  }

  private void onSignal(Signal signal) {
    switch (signal) {
      case PUMP -> dispatch();
      case SWEEP -> sweep();
      case SURVEY -> startInitialScan();
      case SURVEY_AGAIN ->
          queueContext
              .timers()
              .startSingleTimer(Signal.SURVEY, Signal.SURVEY, INITIAL_SCAN_RETRY_DELAY);
      case WRITE -> writer.onWriteDelayElapsed();
      case FLUSH, STOP -> throw new IllegalStateException("every entity's own: " + signal);
    }
  }

  private void start() {
    startInitialScan();
    queueContext.timers().startTimerWithFixedDelay(Signal.SWEEP, Signal.SWEEP, SWEEP_INTERVAL);
  }

  private void startInitialScan() {
    Instant now = queueContext.now();
    queueContext
        .context()
        .pipeToSelf(
            queueContext
                .means()
                .heldSenders()
                .tryRefresh()
                .thenCompose(
                    knowsHolds ->
                        queueContext.read(
                            reader ->
                                new InitialScanCompleted(
                                    reader.firstDue(), reader.duplicateFilter(now), knowsHolds))),
            (found, failure) -> failure == null ? found : Signal.SURVEY_AGAIN);
  }

  private void onInitialScanCompleted(InitialScanCompleted found) {
    duplicateFilter = found.contents();
    found.firstDue().forEach(this::start);
    if (!found.firstDue().isEmpty()) {
      long count = found.firstDue().keySet().stream().map(RouteName::parse).distinct().count();
      log.info("{}: messages wait for {} destinations", queueContext.id(), count);
    }
    isInitialScanDone = true;
    senderHolds.start(found.knowsHolds());
    for (EntityRequest<?> request : requestsAwaitingScan) {
      if (request instanceof Accept accept) {
        processAccept(accept);
      } else if (request instanceof ApplyOperation operation) {
        onOperate(operation);
      }
    }
    requestsAwaitingScan.clear();
    destinations.scheduleDispatch();
  }

  /**
   * Initializes a destination found by the initial scan. Earlier failures are forgotten, so it is
   * probed soon in case it has recovered.
   */
  private void start(String lane, long nextDueMillis) {
    DestinationState destination = destinations.get(RouteName.parse(lane).toString());
    destination.lane(TenantLane.tenantOf(lane)).nextDueMillis = nextDueMillis;
    destination.probeAtMillis =
        queueContext.millis() + queueContext.progress().probeDelay(destination.name).toMillis();
  }

  private void dispatch() {
    destinations.dispatchStarted();
    if (isInitialScanDone && senderHolds.allowsSending()) {
      scheduler.dispatch();
      throttledExpiry.check();
    }
  }

  @Override
  protected void ended() {
    queueContext.means().running().ended(queueContext.id(), queueContext.context().getSelf());
    destinations.releaseConnections();
    requestsAwaitingScan.forEach(RelayQueue::refuse);
    pendingAcceptsByItem.values().forEach(all -> all.forEach(RelayQueue::refuse));
  }

  static void refuse(EntityRequest<?> request) {
    request.refuse(Refusal.Code.UNAVAILABLE, "temporarily unavailable, try again later");
  }

  // Admits a message, and accepts it once the initial scan is done.

  private void onAccept(Accept accept) {
    if (acceptBacklog.tryAdmit(accept)) {
      if (isInitialScanDone) {
        processAccept(accept);
      } else {
        requestsAwaitingScan.add(accept);
      }
    }
  }

  private void processAccept(Accept accept) {
    if (!entityHost.hasRoom()) {
      acceptBacklog.release(accept);
      accept.refuse(Refusal.Code.UNAVAILABLE, "the disk is nearly full");
      return;
    }
    ContentId item = accept.item().id();
    List<Accept> duplicates = pendingAcceptsByItem.get(item);
    if (duplicates != null) {
      duplicates.add(accept);
      return;
    }
    pendingAcceptsByItem.put(item, new ArrayList<>(List.of(accept)));
    if (duplicateFilter.offer(accept.item().content())) {
      onDuplicateChecked(new DuplicateChecked(accept, false, false));
      return;
    }
    queueContext
        .context()
        .pipeToSelf(
            queueContext.read(reader -> reader.isKnown(item)),
            (isKnown, failure) ->
                new DuplicateChecked(accept, failure == null && isKnown, failure != null));
  }

  /**
   * Postpones an operation until the initial scan is done, since nothing may change during the
   * scan.
   */
  private void onOperate(ApplyOperation operation) {
    if (isInitialScanDone) {
      adminHandler.onOperate(operation);
    } else {
      requestsAwaitingScan.add(operation);
    }
  }

  private void onDuplicateChecked(DuplicateChecked checked) {
    QueueItem item = checked.accept().item();
    if (checked.isFailed()) {
      pendingAcceptsByItem.remove(item.id()).forEach(this::refuseAccepting);
      return;
    }
    if (checked.isKnown()) {
      writer.write(List.of(), () -> confirmAccepted(item.id()), () -> {});
      return;
    }
    senderHolds.admit(
        item,
        admitted -> store(admitted, checked.accept().small()),
        reason -> refuseHeld(item.id(), reason));
  }

  /** Uses a code that sharding does not retry; {@link ShardedRelayQueues} makes it temporary. */
  private void refuseHeld(ContentId item, String reason) {
    for (Accept accept : pendingAcceptsByItem.remove(item)) {
      acceptBacklog.release(accept);
      accept.refuse(Refusal.Code.LIMIT, reason);
    }
  }

  private void store(QueueItem item, Optional<SmallContent> small) {
    writer.write(
        List.of(QueueChange.accepted(item, small)),
        () -> {
          confirmAccepted(item.id());
          queueContext.meters().accepted();
          log.info(
              "{}: queued for {} as {}, from <{}>",
              item.content(),
              item.mail().destination(),
              item.id(),
              item.mail().reversePath().map(Object::toString).orElse(""));
          if (!item.holdMark().isParked()) {
            destinations.accepted(item, small);
          }
        },
        () -> pendingAcceptsByItem.remove(item.id()).forEach(this::refuseAccepting));
  }

  private void refuseAccepting(Accept accept) {
    acceptBacklog.release(accept);
    refuse(accept);
  }

  private void confirmAccepted(ContentId item) {
    for (Accept accept : pendingAcceptsByItem.remove(item)) {
      acceptBacklog.release(accept);
      accept.replyTo().tell(EntityReply.done(Done.getInstance()));
    }
  }

  // Deletes the trace records of items that finished long ago.

  private void sweep() {
    Instant before =
        queueContext
            .now()
            .minus(queueContext.means().clockLead().get())
            .minus(Duration.ofDays(queueContext.means().schedule().traceDays()));
    queueContext
        .context()
        .pipeToSelf(
            queueContext.read(reader -> reader.finishedBefore(before, SWEEP_BATCH_SIZE)),
            (expired, failure) -> new ExpiredItemsLoaded(failure == null ? expired : List.of()));
  }

  private void onExpiredItemsLoaded(ExpiredItemsLoaded expired) {
    if (!expired.items().isEmpty()) {
      writer.write(QueueChange.forgotten(expired.items()), this::sweep);
    }
  }
}
