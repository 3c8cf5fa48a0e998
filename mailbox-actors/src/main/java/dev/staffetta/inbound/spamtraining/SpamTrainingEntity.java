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
import dev.staffetta.sharding.ResidentEntities;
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
 * The entity that holds one of the {@link EarlierSpamModels}. Its id is an account's key, or a
 * domain.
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

  /** An idle entity is passivated after this time, since it takes up to 1.8 MB of memory. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /** The delay before a message that could not be read is tried again. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final int MAX_ATTEMPTS = 10;

  private final String modelId;
  private final StartContext<SpamTrainingCommand> startContext;
  private final FeatureLoader featureLoader;
  private final LocalStateCache<SpamModel> localModels;
  private final Clock clock;

  /**
   * Whether a message is being read. This field and {@code attempts} are used only on the actor's
   * thread.
   */
  private boolean isReading;

  /** The failed attempts to read the current message. */
  private int attempts;

  /** Loads the features of messages that a user has labelled. */
  interface FeatureLoader {
    /**
     * Loads a message's features; empty if the message is gone. Fails if it is currently
     * unavailable.
     */
    CompletionStage<Optional<SpamFeatureSet>> read(
        String modelId, ContentId content, boolean isJunk);
  }

  static Behavior<SpamTrainingCommand> create(
      String modelId,
      EntityHost<SpamTrainingCommand> host,
      FeatureLoader featureLoader,
      LocalStateCache<SpamModel> localModels,
      Clock clock) {
    return start(
        SpamTrainingCommand.class,
        start -> new SpamTrainingEntity(modelId, start, host, featureLoader, localModels, clock));
  }

  static String persistenceId(String modelId) {
    return EarlierSpamModels.TYPE.name() + "|" + modelId;
  }

  private SpamTrainingEntity(
      String modelId,
      StartContext<SpamTrainingCommand> startContext,
      EntityHost<SpamTrainingCommand> host,
      FeatureLoader featureLoader,
      LocalStateCache<SpamModel> localModels,
      Clock clock) {
    super(
        persistenceId(modelId),
        startContext,
        host,
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.modelId = modelId;
    this.startContext = startContext;
    this.featureLoader = featureLoader;
    this.localModels = localModels;
    this.clock = clock;
    startContext.context().setReceiveTimeout(IDLE_TIMEOUT, Signal.IDLE);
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
  protected Optional<ResidentEntities.Footprint<SpamTrainingCommand>> footprint(
      SpamTrainingState state) {
    return Optional.of(new ResidentEntities.Footprint<>(state.sizeInBytes(), Signal.IDLE));
  }

  @Override
  protected void recovered(SpamTrainingState state) {
    localModels.publish(modelId, this, state.model());
    readNext(state);
  }

  @Override
  protected void written(SpamTrainingState state) {
    localModels.publish(modelId, this, state.model());
    readNext(state);
  }

  @Override
  protected void ended() {
    localModels.withdraw(modelId, this);
  }

  /**
   * Retries reading when a command wrote nothing, since the disk may have been too full to persist
   * a sample.
   */
  @Override
  protected void confirmed(SpamTrainingState state) {
    if (!isReading && !state.unread().isEmpty()) {
      startContext.timers().startSingleTimer(Signal.READ, RETRY_DELAY);
    }
  }

  private void readNext(SpamTrainingState state) {
    if (!isReading && !state.unread().isEmpty()) {
      isReading = true;
      ContentId next = state.unread().keySet().iterator().next();
      startContext
          .context()
          .pipeToSelf(
              featureLoader.read(modelId, next, state.judged(next).orElseThrow()),
              (features, failure) ->
                  failure == null
                      ? new FeaturesLoaded(next, features, true)
                      : new FeaturesLoaded(next, Optional.empty(), false));
    }
  }

  @Override
  protected Effect<SpamTrainingChange, SpamTrainingState> onOther(
      SpamTrainingState state, SpamTrainingCommand message) {
    if (message == Signal.IDLE && isIdle() && state.unread().isEmpty()) {
      requestPassivation();
    } else if (message instanceof LookUpFeatures lookUp) {
      localModels.publish(modelId, this, state.model());
      lookUp.replyTo().tell(EntityReply.done(state.model().restrictedTo(lookUp.features())));
    } else if (message instanceof FeaturesLoaded read) {
      onRead(state, read);
    } else if (message == Signal.READ) {
      isReading = false;
      readNext(state);
    }
    return Effect().none();
  }

  private void onRead(SpamTrainingState state, FeaturesLoaded read) {
    ContentId content = read.content();
    if (!read.isRead() && ++attempts < MAX_ATTEMPTS) {
      startContext.timers().startSingleTimer(Signal.READ, RETRY_DELAY);
      return;
    }
    attempts = 0;
    isReading = false;
    Optional<Boolean> isJunk = state.judged(content);
    if (read.features().isPresent() && isJunk.isPresent()) {
      TrainingSample sample =
          TrainingSample.of(read.features().get(), isJunk.get(), LocalDate.now(clock));
      enqueue(new Train(content, sample, startContext.context().getSystem().ignoreRef()));
    } else {
      log.info("{}: spam training skipped, cannot read {}", modelId, content);
      enqueue(new SkipMessage(content, startContext.context().getSystem().ignoreRef()));
    }
  }
}
