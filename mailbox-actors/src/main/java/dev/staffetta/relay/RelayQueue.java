package dev.staffetta.relay;

import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Refusal;
import dev.staffetta.relay.RelayQueueCommand.Accept;
import dev.staffetta.relay.RelayQueueCommand.Checked;
import dev.staffetta.relay.RelayQueueCommand.Crowded;
import dev.staffetta.relay.RelayQueueCommand.Ended;
import dev.staffetta.relay.RelayQueueCommand.GetSizes;
import dev.staffetta.relay.RelayQueueCommand.Idle;
import dev.staffetta.relay.RelayQueueCommand.ListItems;
import dev.staffetta.relay.RelayQueueCommand.Loaded;
import dev.staffetta.relay.RelayQueueCommand.NoWay;
import dev.staffetta.relay.RelayQueueCommand.NotFound;
import dev.staffetta.relay.RelayQueueCommand.Old;
import dev.staffetta.relay.RelayQueueCommand.Operate;
import dev.staffetta.relay.RelayQueueCommand.Ready;
import dev.staffetta.relay.RelayQueueCommand.ReportAgain;
import dev.staffetta.relay.RelayQueueCommand.Reported;
import dev.staffetta.relay.RelayQueueCommand.Sent;
import dev.staffetta.relay.RelayQueueCommand.Settle;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.RelayQueueCommand.StoreSaid;
import dev.staffetta.relay.RelayQueueCommand.Surveyed;
import dev.staffetta.relay.RelayQueueCommand.ToChange;
import dev.staffetta.relay.RelayQueueCommand.Trace;
import dev.staffetta.relay.RelayQueueCommand.Untouched;
import dev.staffetta.relay.RelayQueueCommand.Wake;
import dev.staffetta.relay.RelayQueueCommand.Write;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.Batch;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.Question;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.sharding.WaitingRoom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  private static final int OLD_AT_ONCE = 50;
  private static final int SNAPSHOT_EVERY = 500;
  private static final int BATCH_BYTES = 512 * 1024;
  private static final Duration SURVEY_PAUSE = Duration.ofSeconds(1);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(10);

  private final Place<RelayQueueCommand> place;

  // What follows is this incarnation's alone and is used on the actor's thread only.

  private final QueueWork work;
  private final QueueWriting writing;
  private final QueueDestinations destinations;
  private final DueReports reports;
  private final QueueConnections connections;
  private final QueueRound round;
  private final QueueAdministration administration;
  private final Map<ContentId, List<Accept>> accepting = new HashMap<>();

  /** For what is being accepted. */
  private final WaitingRoom room = new WaitingRoom();

  private final List<Question<?>> beforeSurvey = new ArrayList<>();
  private boolean isSurveyed;
  private NewContents newContents = NewContents.unknown();

  private final CommandHandler<RelayQueueCommand, QueueChange, QueueState> others;

  /** The queue of a partition, whose id is {@code #} and its number. */
  static Behavior<RelayQueueCommand> create(
      String id, QueueWork.Means means, Place<RelayQueueCommand> place) {
    return start(RelayQueueCommand.class, start -> new RelayQueue(id, means, place, start));
  }

  /** Who owns the contents of a queue. */
  static AccountId owner(String id) {
    return new AccountId("queue@" + id);
  }

  private RelayQueue(
      String id,
      QueueWork.Means means,
      Place<RelayQueueCommand> place,
      Start<RelayQueueCommand> start) {
    super(
        "RelayQueue|" + id,
        start,
        place,
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.place = place;
    this.work =
        new QueueWork(
            id,
            owner(id),
            means,
            start.context(),
            start.timers(),
            new RelayProgress(means.schedule(), () -> ThreadLocalRandom.current().nextDouble()));
    this.writing = new QueueWriting(start.context(), start.timers(), this::gather);
    this.destinations = new QueueDestinations(work);
    this.reports = new DueReports(work, writing, destinations);
    this.connections = new QueueConnections(work, writing, destinations, reports);
    this.round = new QueueRound(work, destinations, connections, reports);
    this.administration = new QueueAdministration(work, writing, destinations, reports);
    this.others = others();
  }

  @Override
  public QueueState emptyState() {
    return new QueueState(0);
  }

  @Override
  protected Instant circumstances(long lastChange) {
    return work.now();
  }

  /** As large as what it takes over. */
  @Override
  protected int batchBytes() {
    return BATCH_BYTES;
  }

  @Override
  protected void decide(
      Batch<QueueState, QueueChange, Instant> batch,
      DecidedCommand<QueueState, QueueChange, Instant, ?> command) {
    boolean isRefused = batch.take(command).filter(Answer.Refused.class::isInstance).isPresent();
    if (command instanceof Write<?> write) {
      if (isRefused) {
        write.refused().run();
      } else {
        batch.afterwards(write.then());
      }
    }
  }

  @Override
  protected Effect<QueueChange, QueueState> onOther(QueueState state, RelayQueueCommand message) {
    return others.apply(state, message);
  }

  private CommandHandler<RelayQueueCommand, QueueChange, QueueState> others() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Accept.class, command -> did(() -> onAccept(command)))
        .onCommand(Checked.class, command -> did(() -> onChecked(command)))
        .onCommand(Wake.class, command -> did(destinations::pumpSoon))
        .onCommand(Surveyed.class, command -> did(() -> onSurveyed(command)))
        .onCommand(Loaded.class, command -> did(() -> round.onLoaded(command)))
        .onCommand(Ready.class, command -> did(() -> connections.onReady(command)))
        .onCommand(Sent.class, command -> did(() -> connections.onSent(command)))
        .onCommand(Settle.class, command -> did(() -> connections.onSettle(command)))
        .onCommand(Untouched.class, command -> did(() -> connections.onUntouched(command)))
        .onCommand(Idle.class, command -> did(() -> connections.onIdle(command)))
        .onCommand(NoWay.class, command -> did(() -> connections.onNoWay(command)))
        .onCommand(Crowded.class, command -> did(() -> connections.onCrowded(command)))
        .onCommand(Ended.class, command -> did(() -> connections.onEnded(command)))
        .onCommand(Reported.class, command -> did(() -> reports.onReported(command)))
        .onCommand(ReportAgain.class, command -> did(() -> reports.send(command.item())))
        .onCommand(Old.class, command -> did(() -> onOld(command)))
        .onCommand(ListItems.class, command -> did(() -> administration.onList(command)))
        .onCommand(Trace.class, command -> did(() -> administration.onTrace(command)))
        .onCommand(NotFound.class, command -> did(() -> refuse(command.question())))
        .onCommand(GetSizes.class, command -> did(() -> administration.onSizes(command)))
        .onCommand(Operate.class, command -> did(() -> onOperate(command)))
        .onCommand(ToChange.class, command -> did(() -> administration.onToChange(command)))
        .onCommand(Signal.class, signal -> did(() -> onSignal(signal)))
        .build();
  }

  @Override
  protected void recovered(QueueState state) {
    work.means().running().started(work.id(), work.context().getSelf());
    start();
  }

  private Effect<QueueChange, QueueState> did(Runnable action) {
    action.run();
    return Effect().none();
  }

  private void onSignal(Signal signal) {
    switch (signal) {
      case PUMP -> pump();
      case SWEEP -> sweep();
      case SURVEY -> survey();
      case SURVEY_AGAIN ->
          work.timers().startSingleTimer(Signal.SURVEY, Signal.SURVEY, SURVEY_PAUSE);
      case WRITE -> writing.onPatienceEnded();
      case FLUSH, STOP -> throw new IllegalStateException("every entity's own: " + signal);
    }
  }

  private void start() {
    survey();
    work.timers().startTimerWithFixedDelay(Signal.SWEEP, Signal.SWEEP, SWEEP_INTERVAL);
  }

  private void survey() {
    Instant now = work.now();
    work.context()
        .pipeToSelf(
            work.read(mail -> new Surveyed(mail.firstDue(), mail.newContents(now))),
            (found, failure) -> failure == null ? found : Signal.SURVEY_AGAIN);
  }

  private void onSurveyed(Surveyed found) {
    newContents = found.contents();
    found.firstDue().forEach((name, millis) -> start(destinations.get(name), millis));
    if (!found.firstDue().isEmpty()) {
      log.info("{}: messages wait for {} destinations", work.id(), found.firstDue().size());
    }
    isSurveyed = true;
    for (Question<?> question : beforeSurvey) {
      if (question instanceof Accept accept) {
        take(accept);
      } else if (question instanceof Operate operate) {
        onOperate(operate);
      }
    }
    beforeSurvey.clear();
    destinations.pumpSoon();
  }

  /** Its failures were known to an earlier incarnation only: it may be back. */
  private void start(Destination to, long nextDueMillis) {
    to.nextDueMillis = nextDueMillis;
    to.probeAtMillis = work.millis() + work.progress().look(to.name).toMillis();
  }

  private void pump() {
    destinations.pumping();
    if (isSurveyed) {
      round.pump();
    }
  }

  @Override
  protected void ended() {
    work.means().running().ended(work.id(), work.context().getSelf());
    destinations.giveBackConnections();
    beforeSurvey.forEach(RelayQueue::refuse);
    accepting.values().forEach(all -> all.forEach(RelayQueue::refuse));
  }

  static void refuse(Question<?> question) {
    question.refuse(Refusal.Code.UNAVAILABLE, "temporarily unavailable, try again later");
  }

  // Accepting.

  private void onAccept(Accept accept) {
    if (room.enter(accept)) {
      if (isSurveyed) {
        take(accept);
      } else {
        beforeSurvey.add(accept);
      }
    }
  }

  private void take(Accept accept) {
    if (!place.hasRoom()) {
      room.leave(accept);
      accept.refuse(Refusal.Code.UNAVAILABLE, "the disk is nearly full");
      return;
    }
    ContentId item = accept.item().id();
    List<Accept> same = accepting.get(item);
    if (same != null) {
      same.add(accept);
      return;
    }
    accepting.put(item, new ArrayList<>(List.of(accept)));
    if (newContents.offer(accept.item().content())) {
      onChecked(new Checked(accept, false, false));
      return;
    }
    work.context()
        .pipeToSelf(
            work.read(mail -> mail.isKnown(item)),
            (isKnown, failure) -> new Checked(accept, failure == null && isKnown, failure != null));
  }

  /** Not before, since nothing may change while it is surveyed. */
  private void onOperate(Operate operate) {
    if (isSurveyed) {
      administration.onOperate(operate);
    } else {
      beforeSurvey.add(operate);
    }
  }

  private void onChecked(Checked checked) {
    QueueItem item = checked.accept().item();
    if (checked.isFailed()) {
      accepting.remove(item.id()).forEach(this::refuseAccepting);
      return;
    }
    if (checked.isKnown()) {
      writing.write(List.of(), () -> accepted(item.id()), () -> {});
      return;
    }
    writing.write(
        List.of(QueueChange.accepted(item, checked.accept().small())),
        () -> {
          accepted(item.id());
          work.meters().accepted();
          log.info(
              "{}: queued for {} as {}, from <{}>",
              item.content(),
              item.mail().destination(),
              item.id(),
              item.mail().reversePath().map(Object::toString).orElse(""));
          destinations.accepted(item, checked.accept().small());
        },
        () -> accepting.remove(item.id()).forEach(this::refuseAccepting));
  }

  private void refuseAccepting(Accept accept) {
    room.leave(accept);
    refuse(accept);
  }

  private void accepted(ContentId item) {
    for (Accept accept : accepting.remove(item)) {
      room.leave(accept);
      accept.replyTo().tell(Answer.done(Done.getInstance()));
    }
  }

  // What was finished long ago is forgotten.

  private void sweep() {
    Instant before = work.now().minus(Duration.ofDays(work.means().schedule().traceDays()));
    work.context()
        .pipeToSelf(
            work.read(mail -> mail.finishedBefore(before, OLD_AT_ONCE)),
            (old, failure) -> new Old(failure == null ? old : List.of()));
  }

  private void onOld(Old old) {
    if (!old.items().isEmpty()) {
      writing.write(QueueChange.forgotten(old.items()), this::sweep);
    }
  }
}
