package dev.staffetta.inbound.spamtraining;

import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.FeaturesLoaded;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.LookUpFeatures;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Signal;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.SkipMessage;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.StoreChecked;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Train;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.EntityHost;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.LocalStateCache;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.TrainingSample;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entity that holds one account's spam training data. Its id is the account's address, or a
 * domain for the combined training of all its users.
 *
 * <p>A message's label is persisted first, and its features once it has been read, one message at a
 * time. If the node crashes in between, the next request restarts the entity elsewhere and it
 * resumes reading.
 */
final class SpamTrainingEntity
    extends StoredEntity<SpamTrainingCommand, SpamTrainingChange, SpamTrainingState, Done> {
  private static final Logger log = LoggerFactory.getLogger(SpamTrainingEntity.class);

  /**
   * A snapshot has up to a megabyte and a sample a kilobyte, but each message to a cold account
   * reads all samples since the snapshot.
   */
  private static final int SNAPSHOT_EVERY = 100;

  /** In memory it takes up to 1.8 MB: who gets no mail needs none. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /** Before a message that could not be read is tried again. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final int MAX_ATTEMPTS = 10;

  private final String account;
  private final StartContext<SpamTrainingCommand> start;
  private final FeatureLoader pupil;
  private final LocalStateCache<SpamModel> atHand;
  private final Clock clock;

  /** Whether a message is being read. Used, as is the next, on the actor's thread only. */
  private boolean isReading;

  /** To read the same message. */
  private int attempts;

  /** Who reads what a reader judged. */
  interface FeatureLoader {
    /** What a message is like; empty: it is gone. Fails where nobody can say now. */
    CompletionStage<Optional<SpamFeatureSet>> read(
        String account, ContentId content, boolean isJunk);
  }

  static Behavior<SpamTrainingCommand> create(
      String account,
      EntityHost<SpamTrainingCommand> place,
      FeatureLoader pupil,
      LocalStateCache<SpamModel> atHand,
      Clock clock) {
    return start(
        SpamTrainingCommand.class,
        start -> new SpamTrainingEntity(account, start, place, pupil, atHand, clock));
  }

  static String persistenceId(String account) {
    return SpamFilterService.TYPE.name() + "|" + account;
  }

  private SpamTrainingEntity(
      String account,
      StartContext<SpamTrainingCommand> start,
      EntityHost<SpamTrainingCommand> place,
      FeatureLoader pupil,
      LocalStateCache<SpamModel> atHand,
      Clock clock) {
    super(
        persistenceId(account),
        start,
        place,
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.account = account;
    this.start = start;
    this.pupil = pupil;
    this.atHand = atHand;
    this.clock = clock;
    start.context().setReceiveTimeout(IDLE_TIMEOUT, Signal.IDLE);
  }

  @Override
  public SpamTrainingState emptyState() {
    return SpamTrainingState.NONE;
  }

  @Override
  protected Done decisionContext(long lastChange) {
    return Done.getInstance();
  }

  @Override
  protected void recovered(SpamTrainingState lessons) {
    atHand.publish(account, this, lessons.model());
    readNext(lessons);
  }

  @Override
  protected void written(SpamTrainingState lessons) {
    atHand.publish(account, this, lessons.model());
    readNext(lessons);
  }

  @Override
  protected void ended() {
    atHand.withdraw(account, this);
  }

  /** What changed nothing was not written: so it may be that the disk had no room for a lesson. */
  @Override
  protected void confirmed(SpamTrainingState lessons) {
    if (!isReading && !lessons.unread().isEmpty()) {
      start.timers().startSingleTimer(Signal.READ, RETRY_DELAY);
    }
  }

  private void readNext(SpamTrainingState lessons) {
    if (!isReading && !lessons.unread().isEmpty()) {
      isReading = true;
      ContentId next = lessons.unread().keySet().iterator().next();
      start
          .context()
          .pipeToSelf(
              pupil.read(account, next, lessons.judged(next).orElseThrow()),
              (features, failure) ->
                  failure == null
                      ? new FeaturesLoaded(next, features, true)
                      : new FeaturesLoaded(next, Optional.empty(), false));
    }
  }

  @Override
  protected Effect<SpamTrainingChange, SpamTrainingState> onOther(
      SpamTrainingState lessons, SpamTrainingCommand message) {
    if (message == Signal.IDLE && isIdle() && lessons.unread().isEmpty()) {
      requestPassivation();
    } else if (message instanceof LookUpFeatures recall) {
      atHand.publish(account, this, lessons.model());
      recall.replyTo().tell(EntityReply.done(lessons.model().restrictedTo(recall.features())));
    } else if (message instanceof FeaturesLoaded read) {
      onRead(lessons, read);
    } else if (message == Signal.READ) {
      isReading = false;
      readNext(lessons);
    }
    return Effect().none();
  }

  private void onRead(SpamTrainingState lessons, FeaturesLoaded read) {
    ContentId content = read.content();
    if (!read.isRead() && ++attempts < MAX_ATTEMPTS) {
      start.timers().startSingleTimer(Signal.READ, RETRY_DELAY);
      return;
    }
    attempts = 0;
    isReading = false;
    Optional<Boolean> isJunk = lessons.judged(content);
    if (read.features().isPresent() && isJunk.isPresent()) {
      TrainingSample lesson =
          TrainingSample.of(read.features().get(), isJunk.get(), LocalDate.now(clock));
      enqueue(new Train(content, lesson, start.context().getSystem().ignoreRef()));
    } else {
      log.info("{}: spam training skipped, cannot read {}", account, content);
      enqueue(new SkipMessage(content, start.context().getSystem().ignoreRef()));
    }
  }
}
