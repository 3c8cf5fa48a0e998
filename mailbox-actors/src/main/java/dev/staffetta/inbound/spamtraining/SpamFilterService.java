package dev.staffetta.inbound.spamtraining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.inbound.correspondents.ContactLookupKeys;
import dev.staffetta.inbound.correspondents.ContactTracker;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Forget;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.LabelMessages;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.LookUpFeatures;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Train;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.LocalStateCache;
import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.SpamVerdict;
import dev.staffetta.spam.TrainingSample;
import dev.staffetta.store.Store;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The trainable spam filter: classifies new mail with each user's model and trains the models on
 * users' feedback. One user's training also counts a little for the other users of the domain,
 * through a model of the domain's own.
 */
public final class SpamFilterService {
  static final EntityTypeKey<SpamTrainingCommand> TYPE =
      EntityTypeKey.create(SpamTrainingCommand.class, "Reader");

  private static final Logger log = LoggerFactory.getLogger(SpamFilterService.class);

  /** How long a delivery waits for classification. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** How long a model is remembered as untrained, so that it is not queried for each message. */
  private static final Duration UNTRAINED_CACHE_TTL = Duration.ofSeconds(10);

  /**
   * The maximum number of entities in memory on a node. Each takes up to 1.8 MB, and one message to
   * all accounts may need them all.
   */
  private static final int MAX_ACTIVE_ENTITIES = 100;

  private static final int MAX_UNTRAINED_CACHED = 10_000;

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final EntitySharding sharding;
  private final IncomingSettings.SpamTraining settings;
  private final ContentStore contents;
  private final Function<AccountId, CompletionStage<AccountId>> currentAddress;
  private final ContactTracker contacts;
  private final ExternalTrainer externalTrainer;
  private final Materializer materializer;
  private final Clock clock;
  private final SpamFeedbackDispatcher labelDispatcher;
  private final SpamFeedbackDispatcher moveDispatcher =
      new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
  private final LocalStateCache<SpamModel> localModels = new LocalStateCache<>(System::nanoTime);
  private final RemoteSpamModelCache remoteModels;
  private final ColdSpamModelReader coldModelReader;
  private final AutoTrainingBudget coldTrainingBudget = new AutoTrainingBudget(System::nanoTime);

  /** Dispatches automatic training separately, so that it never crowds out users' feedback. */
  private final SpamFeedbackDispatcher autoTrainingDispatcher;

  private final Cache<String, Boolean> untrainedModels =
      CacheBuilder.newBuilder()
          .expireAfterWrite(UNTRAINED_CACHE_TTL)
          .maximumSize(MAX_UNTRAINED_CACHED)
          .build();

  private SpamFilterService(
      EntitySharding sharding,
      IncomingSettings.SpamTraining settings,
      ContentStore contents,
      Function<AccountId, CompletionStage<AccountId>> currentAddress,
      ContactTracker contacts,
      ExternalTrainer externalTrainer,
      Materializer materializer,
      Clock clock) {
    this.sharding = sharding;
    this.settings = settings;
    this.contents = contents;
    this.currentAddress = currentAddress;
    this.contacts = contacts;
    this.externalTrainer = externalTrainer;
    this.materializer = materializer;
    this.clock = clock;
    this.remoteModels =
        new RemoteSpamModelCache(
            MemoryBudget.node(),
            new ReplicaSpamModelReader(materializer.system()),
            System::nanoTime);
    this.coldModelReader = new ColdSpamModelReader(materializer.system());
    this.labelDispatcher = new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
    this.autoTrainingDispatcher = new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
  }

  /**
   * Starts hosting the spam training and contacts entities on this node.
   *
   * @param contents holds the messages that users label
   * @param currentAddress tells whose shared filter an account trains
   * @param externalTrainer an external filter that is trained too
   */
  public static SpamFilterService start(
      EntitySharding sharding,
      IncomingSettings.SpamTraining settings,
      ContentStore contents,
      Function<AccountId, CompletionStage<AccountId>> currentAddress,
      ContactTracker.AddressBooks addressBooks,
      ExternalTrainer externalTrainer,
      Materializer materializer,
      Clock clock,
      EntityHostFactory hostFactory) {
    SpamFilterService service =
        new SpamFilterService(
            sharding,
            settings,
            contents,
            currentAddress,
            ContactTracker.start(sharding, addressBooks, hostFactory),
            externalTrainer,
            materializer,
            clock);
    sharding.start(
        TYPE,
        SpamTrainingCommand.Signal.STOP,
        MAX_ACTIVE_ENTITIES,
        entity ->
            SpamTrainingEntity.create(
                entity.getEntityId(),
                hostFactory.of(entity),
                service::loadFeatures,
                service.localModels,
                clock));
    return service;
  }

  /** An external spam filter that also receives users' training. */
  public interface ExternalTrainer {
    /** No external filter. */
    ExternalTrainer NONE = (size, bytes, isJunk) -> {};

    /** Trains the filter on a labelled message. Neither blocks nor fails. */
    void train(long size, Source<ByteString, NotUsed> bytes, boolean isJunk);
  }

  /** The users' contacts. */
  public ContactTracker contacts() {
    return contacts;
  }

  /** The lazily extracted features of a message being delivered, for the other methods here. */
  public LazyMessageFeatures featuresOf(SpooledMessage message) {
    return LazyMessageFeatures.of(message, materializer);
  }

  /** The lazily extracted features of a message stored in an account. */
  CompletionStage<LazyMessageFeatures> featuresOf(
      AccountId recipient, ContentId content, MessageSummary summary) {
    return LazyMessageFeatures.of(contents, recipient, content, summary, materializer);
  }

  /**
   * Classifies a message with the recipient's model. Mail from the user's contacts is never spam.
   * Completes quickly and never fails: on a timeout or error, the verdict is unknown.
   */
  public CompletionStage<SpamClassification> classify(
      AccountId recipient, LazyMessageFeatures message) {

    if (!settings.isOn() || hasNoTraining(recipient)) {
      return CompletableFuture.completedStage(SpamClassification.UNKNOWN);
    }
    return noteUntrained(recipient.key())
        .thenCombine(
            isShared(recipient) ? noteUntrained(recipient.domain()) : DONE,
            (own, shared) -> hasNoTraining(recipient))
        .thenCompose(
            isUntrained ->
                isUntrained
                    ? CompletableFuture.completedStage(SpamClassification.UNKNOWN)
                    : score(recipient, message))
        .thenCompose(
            classification ->
                classification.verdict().isJunk()
                    ? isFromContact(recipient, message)
                        .thenApply(
                            isContact -> isContact ? SpamClassification.UNKNOWN : classification)
                    : CompletableFuture.completedStage(classification))
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info(
                  "{}: message not scored by the trained spam filter: {}",
                  recipient,
                  failure.toString());
              untrainedModels.put(recipient.key(), true);
              untrainedModels.put(recipient.domain(), true);
              return SpamClassification.UNKNOWN;
            });
  }

  /** Whether a message is from someone the user writes to, or replies to a message of theirs. */
  CompletionStage<Boolean> isFromContact(AccountId recipient, LazyMessageFeatures message) {
    return message
        .contactKeys()
        .thenCompose(keys -> contacts.knowsCached(recipient, keys.withoutForwarders()));
  }

  /** The verdict of the user's model on a message; fails if the model is unavailable. */
  CompletionStage<SpamVerdict> verdict(AccountId recipient, LazyMessageFeatures message) {
    return score(recipient, message).thenApply(SpamClassification::verdict);
  }

  private CompletionStage<SpamClassification> score(
      AccountId recipient, LazyMessageFeatures message) {
    return message
        .features()
        .thenCompose(
            features ->
                loadModel(recipient.key(), features)
                    .thenCombine(
                        isShared(recipient)
                            ? loadDomainModel(recipient.domain(), features)
                            : CompletableFuture.completedStage(SpamModel.EMPTY),
                        (userModel, domainModel) ->
                            SpamClassification.of(features, userModel, domainModel)));
  }

  /** An inbound message was delivered; the filter may train on it in the background. */
  public void onDelivered(
      AccountId recipient,
      ContentId content,
      SpamClassification classification,
      LazyMessageFeatures message) {
    classification
        .trainAsSpam()
        .ifPresent(isJunk -> autoTrain(recipient, recipient.key(), content, message, isJunk));
    if (classification.isExample()) {
      autoTrain(recipient, recipient.domain(), content, message, false);
    }
  }

  /**
   * Trains a model automatically, on a message whose features were extracted for classification.
   * Nobody waits for it.
   */
  private void autoTrain(
      AccountId recipient,
      String modelId,
      ContentId content,
      LazyMessageFeatures message,
      boolean isJunk) {
    if (!isLoaded(modelId) && !coldTrainingBudget.tryAcquire()) {
      return;
    }
    autoTrainingDispatcher.submit(
        recipient,
        () ->
            message
                .features()
                .thenCompose(
                    features ->
                        train(
                            modelId,
                            content,
                            TrainingSample.of(features, isJunk, LocalDate.now(clock)),
                            true)));
  }

  private boolean hasNoTraining(AccountId recipient) {
    return isEmpty(recipient.key()) && (!isShared(recipient) || isEmpty(recipient.domain()));
  }

  /** Finds out cheaply that a model is empty, which saves extracting the message's features. */
  private CompletionStage<Void> noteUntrained(String modelId) {
    return isEmpty(modelId) || isLoaded(modelId)
        ? DONE
        : coldModelReader
            .isUntrained(modelId)
            .thenAccept(
                isUntrained -> {
                  if (isUntrained) {
                    untrainedModels.put(modelId, true);
                  }
                });
  }

  private boolean isLoaded(String modelId) {
    return localModels.of(modelId).isPresent() || coldModelReader.isHot(modelId);
  }

  private boolean isShared(AccountId recipient) {
    return settings.isShared() && !settings.notShared().contains(recipient.domain());
  }

  private boolean isEmpty(String modelId) {
    return localModels
        .of(modelId)
        .map(SpamModel::isEmpty)
        .orElseGet(() -> untrainedModels.getIfPresent(modelId) != null);
  }

  /** The user's own model still counts while the domain's partition has no quorum. */
  private CompletionStage<SpamModel> loadDomainModel(String domain, SpamFeatureSet features) {
    Store store = StoreExtension.of(materializer.system()).store();
    return store
        .outages()
        .read(
            store.partitionOf(domain),
            () -> loadModel(domain, features),
            () -> CompletableFuture.completedStage(SpamModel.EMPTY));
  }

  private CompletionStage<SpamModel> loadModel(String modelId, SpamFeatureSet features) {
    Optional<SpamModel> local = localModels.of(modelId);
    if (local.isPresent()) {
      return CompletableFuture.completedStage(local.get());
    }
    if (isEmpty(modelId)) {
      return CompletableFuture.completedStage(SpamModel.EMPTY);
    }
    Optional<SpamModel> copy = remoteModels.of(modelId);
    if (copy.isPresent()) {
      return CompletableFuture.completedStage(copy.get());
    }
    return coldModelReader.isHot(modelId)
        ? askEntity(modelId, features)
        : coldModelReader
            .read(modelId, features.sortedKeys())
            .thenCompose(
                excerpt ->
                    excerpt
                        .map(CompletableFuture::completedStage)
                        .orElseGet(() -> askEntity(modelId, features)));
  }

  private CompletionStage<SpamModel> askEntity(String modelId, SpamFeatureSet features) {
    return sharding
        .<SpamTrainingCommand, SpamModel>ask(
            sharding.entity(TYPE, modelId),
            replyTo -> new LookUpFeatures(features.sortedKeys(), replyTo))
        .thenApply(
            model -> {
              if (model.isEmpty()) {
                untrainedModels.put(modelId, true);
              }
              return model;
            });
  }

  /**
   * Records that a user labelled messages as spam or ham. On completion the labels are persisted,
   * unless the entity was slow to respond; the features are loaded afterwards. Never fails.
   */
  CompletionStage<Done> onLabeled(AccountId user, List<ContentId> messages, boolean isJunk) {
    return labelDispatcher.submit(user, () -> writeLabels(user, messages, isJunk));
  }

  private CompletionStage<Done> writeLabels(
      AccountId user, List<ContentId> messages, boolean isJunk) {
    return sharding
        .<SpamTrainingCommand, Done>ask(
            sharding.entity(TYPE, user.key()),
            replyTo -> new LabelMessages(messages, isJunk, LocalDate.now(clock), replyTo))
        .thenApply(
            done -> {
              untrainedModels.invalidate(user.key());
              return done;
            });
  }

  /**
   * The user moved messages into Junk or out of it, which decides whether their forwarders are
   * trusted.
   */
  CompletionStage<Done> onMoved(AccountId user, List<ContentId> messages, boolean isJunk) {
    return moveDispatcher.submit(
        user,
        () ->
            Source.from(messages)
                .mapAsync(1, content -> contactKeysOf(user, content))
                .mapAsync(
                    1,
                    keys ->
                        isJunk
                            ? contacts.distrustForwarders(user, keys)
                            : contacts.trustForwarders(user, keys))
                .run(materializer));
  }

  private CompletionStage<ContactLookupKeys> contactKeysOf(AccountId user, ContentId content) {
    return contents
        .summaries(user, List.of(content))
        .thenCompose(found -> featuresOf(user, content, found.get(0)))
        .thenCompose(LazyMessageFeatures::contactKeys);
  }

  /** Records that a user answered messages, which adds their authors to the user's contacts. */
  CompletionStage<Done> onAnswered(AccountId user, List<ContentId> messages) {
    return contents
        .summariesOfExisting(user, messages)
        .thenApply(
            found -> {
              found.stream()
                  .flatMap(Optional::stream)
                  .forEach(message -> contacts.recordAnswered(user, message.envelope()));
              return Done.getInstance();
            });
  }

  /**
   * Loads the features of a labelled message, and trains the domain's model and the external filter
   * on it too.
   */
  private CompletionStage<Optional<SpamFeatureSet>> loadFeatures(
      String account, ContentId content, boolean isJunk) {
    AccountId user = AccountId.ofKey(account);
    return contents
        .summariesOfExisting(user, List.of(content))
        .thenCompose(
            found ->
                found.get(0).isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : featuresOf(user, content, found.get(0).get())
                        .thenCompose(
                            message ->
                                currentAddress
                                    .apply(user)
                                    .thenCompose(
                                        named -> loadFeatures(named, content, message, isJunk)))
                        .thenApply(Optional::of));
  }

  private CompletionStage<SpamFeatureSet> loadFeatures(
      AccountId user, ContentId content, LazyMessageFeatures message, boolean isJunk) {

    externalTrainer.train(message.size(), message.bytes(), isJunk);
    return message
        .features()
        .thenCompose(
            features ->
                isShared(user)
                    ? train(
                            user.domain(),
                            content,
                            TrainingSample.of(features, isJunk, LocalDate.now(clock)),
                            false)
                        .thenApply(done -> features)
                    : CompletableFuture.completedStage(features));
  }

  private CompletionStage<Done> train(
      String modelId, ContentId content, TrainingSample sample, boolean isAutomatic) {
    return sharding
        .<SpamTrainingCommand, Done>ask(
            sharding.entity(TYPE, modelId),
            replyTo -> new Train(content, sample, isAutomatic, replyTo))
        .thenApply(
            done -> {
              untrainedModels.invalidate(modelId);
              return done;
            });
  }

  boolean isEnabled() {
    return settings.isOn();
  }

  /**
   * Deletes an account's training and contacts, so that the next owner of its address starts
   * afresh. Idempotent.
   */
  public CompletionStage<Done> forget(AccountId account) {
    return forget(account.key()).thenCombine(contacts.forget(account), (done, too) -> done);
  }

  /** Deletes the shared model of a domain that has no accounts left. */
  public CompletionStage<Done> forgetDomain(String domain) {
    return forget(domain);
  }

  private CompletionStage<Done> forget(String modelId) {
    return sharding.<SpamTrainingCommand, Done>ask(sharding.entity(TYPE, modelId), Forget::new);
  }
}
