package dev.staffetta.inbound.spamtraining;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.LocalStateCache;
import dev.staffetta.spam.SpamModel;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The word counts that releases up to 0.3.0 kept for each account and domain.
 *
 * <p>Those releases counted missed spam as ham, and let one user train a whole domain. So a
 * domain's counts are no longer used, and an account's can only speak for spam, until its new model
 * has enough samples. They are trained only until the upgrade is finalized.
 */
final class EarlierSpamModels {
  static final EntityTypeKey<SpamTrainingCommand> TYPE =
      EntityTypeKey.create(SpamTrainingCommand.class, "Reader");

  /** The number of samples of each class with which a new model replaces the counts. */
  static final int REPLACING_SUPPORT = 50;

  private static final Logger log = LoggerFactory.getLogger(EarlierSpamModels.class);

  /** How long a delivery waits for the counts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** How long it is remembered whether a model is trained, so that not each message asks. */
  private static final Duration CACHE_TTL = Duration.ofSeconds(10);

  /**
   * The maximum number of entities in memory on a node. Each takes up to 1.8 MB, and one message to
   * all accounts may need them all.
   */
  private static final int MAX_ACTIVE_ENTITIES = 100;

  private static final int MAX_CACHED = 10_000;

  private final EntitySharding sharding;
  private final Clock clock;
  private final LocalStateCache<SpamModel> localModels = new LocalStateCache<>(System::nanoTime);
  private final ColdSpamModelReader coldReader;
  private final Cache<String, Boolean> isTrained =
      CacheBuilder.newBuilder().expireAfterWrite(CACHE_TTL).maximumSize(MAX_CACHED).build();

  EarlierSpamModels(EntitySharding sharding, ClassicActorSystemProvider system, Clock clock) {
    this.sharding = sharding;
    this.clock = clock;
    this.coldReader = new ColdSpamModelReader(system);
  }

  /** Starts hosting the entities on this node. */
  void start(EntityHostFactory hostFactory, SpamTrainingEntity.FeatureLoader features) {
    sharding.start(
        TYPE,
        SpamTrainingCommand.Signal.STOP,
        MAX_ACTIVE_ENTITIES,
        entity ->
            SpamTrainingEntity.create(
                entity.getEntityId(), hostFactory.of(entity), features, localModels, clock));
  }

  /** False if the account has no counts, or if they are unavailable. Completes quickly. */
  CompletionStage<Boolean> mayExist(AccountId account) {
    String id = account.key();
    Boolean known = localModels.of(id).isPresent() ? Boolean.TRUE : isTrained.getIfPresent(id);
    if (known != null) {
      return completedStage(known);
    }
    return orElse(coldReader.isUntrained(id), true, account)
        .thenApply(
            isUntrained -> {
              isTrained.put(id, !isUntrained);
              return !isUntrained;
            });
  }

  /**
   * The account's counts for a message's features; empty counts if it has none, or if they are
   * unavailable. Completes quickly.
   */
  CompletionStage<SpamModel> of(AccountId account, LazyMessageFeatures message) {
    String id = account.key();
    Optional<SpamModel> local = localModels.of(id);
    if (local.isPresent() || Objects.equals(isTrained.getIfPresent(id), false)) {
      return completedStage(local.orElse(SpamModel.EMPTY));
    }
    CompletionStage<SpamModel> counts =
        message.features().thenCompose(features -> read(id, features.sortedKeys()));
    return orElse(counts, SpamModel.EMPTY, account)
        .thenApply(
            model -> {
              if (model.isEmpty()) {
                isTrained.put(id, false);
              }
              return model;
            });
  }

  /** Persists labels; the entity loads the messages' features afterwards. */
  CompletionStage<Done> label(AccountId account, List<ContentId> messages, boolean isSpam) {
    return sharding
        .<SpamTrainingCommand, Done>ask(
            sharding.entity(TYPE, account.key()),
            replyTo ->
                new SpamTrainingCommand.LabelMessages(
                    messages, isSpam, LocalDate.now(clock), replyTo))
        .whenComplete((done, failure) -> isTrained.invalidate(account.key()));
  }

  /** Deletes the counts of an account's key or a domain. Idempotent. */
  CompletionStage<Done> forget(String id) {
    return sharding.<SpamTrainingCommand, Done>ask(
        sharding.entity(TYPE, id), SpamTrainingCommand.Forget::new);
  }

  /** The same, without starting an entity that has never been trained. */
  CompletionStage<Done> forgetIfTrained(String id) {
    return coldReader
        .isUntrained(id)
        .thenCompose(isUntrained -> isUntrained ? completedStage(Done.getInstance()) : forget(id));
  }

  private static <T> CompletionStage<T> orElse(
      CompletionStage<T> lookup, T fallback, AccountId account) {
    return lookup
        .toCompletableFuture()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info(
                  "{}: cannot read the earlier spam training: {}", account, failure.toString());
              return fallback;
            });
  }

  private CompletionStage<SpamModel> read(String id, ImmutableIntArray features) {
    CompletionStage<Optional<SpamModel>> excerpt =
        coldReader.isHot(id) ? completedStage(Optional.empty()) : coldReader.read(id, features);
    return excerpt.thenCompose(
        found ->
            found
                .map(CompletableFuture::completedStage)
                .orElseGet(
                    () ->
                        sharding.<SpamTrainingCommand, SpamModel>ask(
                            sharding.entity(TYPE, id),
                            replyTo -> new SpamTrainingCommand.LookUpFeatures(features, replyTo))));
  }
}
