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

  /** A delivery does not wait longer for what somebody taught. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Whoever taught nothing is not asked at each mail. */
  private static final Duration UNTRAINED_CACHE_TTL = Duration.ofSeconds(10);

  /** On a node: each takes up to 1.8 MB, and one letter to all may want all of them. */
  private static final int MAX_ACTIVE_ENTITIES = 100;

  private static final int MAX_UNTRAINED_CACHED = 10_000;

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final EntitySharding shards;
  private final IncomingSettings.SpamTraining settings;
  private final ContentStore contents;
  private final Function<AccountId, CompletionStage<AccountId>> currentAddress;
  private final ContactTracker contacts;
  private final ExternalTrainer others;
  private final Materializer materializer;
  private final Clock clock;
  private final SpamFeedbackDispatcher notes;
  private final SpamFeedbackDispatcher moves =
      new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
  private final LocalStateCache<SpamModel> atHand = new LocalStateCache<>(System::nanoTime);
  private final RemoteSpamModelCache busy;
  private final ColdSpamModelReader cold;
  private final AutoTrainingBudget coldTraining = new AutoTrainingBudget(System::nanoTime);

  /** Apart from what readers say, so that it never crowds that out. */
  private final SpamFeedbackDispatcher unasked;

  private final Cache<String, Boolean> knownEmpty =
      CacheBuilder.newBuilder()
          .expireAfterWrite(UNTRAINED_CACHE_TTL)
          .maximumSize(MAX_UNTRAINED_CACHED)
          .build();

  private SpamFilterService(
      EntitySharding shards,
      IncomingSettings.SpamTraining settings,
      ContentStore contents,
      Function<AccountId, CompletionStage<AccountId>> currentAddress,
      ContactTracker contacts,
      ExternalTrainer others,
      Materializer materializer,
      Clock clock) {
    this.shards = shards;
    this.settings = settings;
    this.contents = contents;
    this.currentAddress = currentAddress;
    this.contacts = contacts;
    this.others = others;
    this.materializer = materializer;
    this.clock = clock;
    this.busy =
        new RemoteSpamModelCache(
            new ReplicaSpamModelReader(materializer.system()), System::nanoTime);
    this.cold = new ColdSpamModelReader(materializer.system());
    this.notes = new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
    this.unasked = new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
  }

  /**
   * Makes this node ready to remember what readers teach, and whom they write to.
   *
   * @param contents of the mail that they judge
   * @param currentAddress tells whose shared filter an account trains
   * @param others who learn from it too
   */
  public static SpamFilterService start(
      EntitySharding shards,
      IncomingSettings.SpamTraining settings,
      ContentStore contents,
      Function<AccountId, CompletionStage<AccountId>> currentAddress,
      ExternalTrainer others,
      Materializer materializer,
      Clock clock,
      EntityHostFactory places) {
    SpamFilterService readers =
        new SpamFilterService(
            shards,
            settings,
            contents,
            currentAddress,
            ContactTracker.start(shards, places),
            others,
            materializer,
            clock);
    shards.start(
        TYPE,
        SpamTrainingCommand.Signal.STOP,
        MAX_ACTIVE_ENTITIES,
        entity ->
            SpamTrainingEntity.create(
                entity.getEntityId(), places.of(entity), readers::read, readers.atHand, clock));
    return readers;
  }

  /** Somebody else who is told what readers teach. */
  public interface ExternalTrainer {
    /** Nobody is. */
    ExternalTrainer NONE = (size, bytes, isJunk) -> {};

    /** A message was judged. Neither blocks nor fails. */
    void train(long size, Source<ByteString, NotUsed> bytes, boolean isJunk);
  }

  /** Whom the readers write to. */
  public ContactTracker contacts() {
    return contacts;
  }

  /** A message on its way to readers, for the other questions here. */
  public LazyMessageFeatures featuresOf(SpooledMessage message) {
    return LazyMessageFeatures.of(message, materializer);
  }

  /** The same of one that he has. */
  CompletionStage<LazyMessageFeatures> featuresOf(
      AccountId reader, ContentId content, MessageSummary summary) {
    return LazyMessageFeatures.of(contents, reader, content, summary, materializer);
  }

  /**
   * What a reader's lessons say of a message for him. His own correspondence is no junk, whatever
   * they say. Comes soon, and never fails: nothing is said when nobody answers.
   */
  public CompletionStage<SpamClassification> classify(
      AccountId reader, LazyMessageFeatures message) {

    if (!settings.isOn() || isNothingKnown(reader)) {
      return CompletableFuture.completedStage(SpamClassification.UNKNOWN);
    }
    return noteUntrained(reader.key())
        .thenCombine(
            isShared(reader) ? noteUntrained(reader.domain()) : DONE,
            (own, shared) -> isNothingKnown(reader))
        .thenCompose(
            isUntrained ->
                isUntrained
                    ? CompletableFuture.completedStage(SpamClassification.UNKNOWN)
                    : hear(reader, message))
        .thenCompose(
            heard ->
                heard.verdict().isJunk()
                    ? isFromContact(reader, message)
                        .thenApply(isOwn -> isOwn ? SpamClassification.UNKNOWN : heard)
                    : CompletableFuture.completedStage(heard))
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info(
                  "{}: message not scored by the trained spam filter: {}",
                  reader,
                  failure.toString());
              knownEmpty.put(reader.key(), true);
              knownEmpty.put(reader.domain(), true);
              return SpamClassification.UNKNOWN;
            });
  }

  /** Whether a message is by somebody whom the reader writes to, or answers him. */
  CompletionStage<Boolean> isFromContact(AccountId reader, LazyMessageFeatures message) {
    return message
        .contactKeys()
        .thenCompose(mail -> contacts.knowsCached(reader, mail.withoutForwarders()));
  }

  /** What a reader's lessons say of a message; fails when nobody answers. */
  CompletionStage<SpamVerdict> verdict(AccountId reader, LazyMessageFeatures message) {
    return hear(reader, message).thenApply(SpamClassification::verdict);
  }

  private CompletionStage<SpamClassification> hear(AccountId reader, LazyMessageFeatures message) {
    return message
        .features()
        .thenCompose(
            features ->
                recall(reader.key(), features)
                    .thenCombine(
                        isShared(reader)
                            ? recall(reader.domain(), features)
                            : CompletableFuture.completedStage(SpamModel.EMPTY),
                        (own, others) -> SpamClassification.of(features, own, others)));
  }

  /** An inbound message was delivered; the filter may train on it in the background. */
  public void onDelivered(
      AccountId reader, ContentId content, SpamClassification heard, LazyMessageFeatures message) {
    heard.lesson().ifPresent(isJunk -> learn(reader, reader.key(), content, message, isJunk));
    if (heard.isExample()) {
      learn(reader, reader.domain(), content, message, false);
    }
  }

  /** By a message that was read to be judged. Nobody waits for it. */
  private void learn(
      AccountId reader,
      String memory,
      ContentId content,
      LazyMessageFeatures message,
      boolean isJunk) {
    if (!isLoaded(memory) && !coldTraining.tryAcquire()) {
      return;
    }
    unasked.submit(
        reader,
        () ->
            message
                .features()
                .thenCompose(
                    features ->
                        teach(
                            memory,
                            content,
                            TrainingSample.of(features, isJunk, LocalDate.now(clock)),
                            true)));
  }

  private boolean isNothingKnown(AccountId reader) {
    return isEmpty(reader.key()) && (!isShared(reader) || isEmpty(reader.domain()));
  }

  /** Finds out cheaply that a model is empty, which saves extracting the message's features. */
  private CompletionStage<Void> noteUntrained(String memory) {
    return isEmpty(memory) || isLoaded(memory)
        ? DONE
        : cold.isUntrained(memory)
            .thenAccept(
                isUntrained -> {
                  if (isUntrained) {
                    knownEmpty.put(memory, true);
                  }
                });
  }

  private boolean isLoaded(String memory) {
    return atHand.of(memory).isPresent() || cold.isHot(memory);
  }

  private boolean isShared(AccountId reader) {
    return settings.isShared() && !settings.notShared().contains(reader.domain());
  }

  private boolean isEmpty(String memory) {
    return atHand
        .of(memory)
        .map(SpamModel::isEmpty)
        .orElseGet(() -> knownEmpty.getIfPresent(memory) != null);
  }

  private CompletionStage<SpamModel> recall(String memory, SpamFeatureSet features) {
    Optional<SpamModel> here = atHand.of(memory);
    if (here.isPresent()) {
      return CompletableFuture.completedStage(here.get());
    }
    if (isEmpty(memory)) {
      return CompletableFuture.completedStage(SpamModel.EMPTY);
    }
    Optional<SpamModel> copy = busy.of(memory);
    if (copy.isPresent()) {
      return CompletableFuture.completedStage(copy.get());
    }
    return cold.isHot(memory)
        ? ask(memory, features)
        : cold.read(memory, features.sortedKeys())
            .thenCompose(
                excerpt ->
                    excerpt
                        .map(CompletableFuture::completedStage)
                        .orElseGet(() -> ask(memory, features)));
  }

  private CompletionStage<SpamModel> ask(String memory, SpamFeatureSet features) {
    return shards
        .<SpamTrainingCommand, SpamModel>ask(
            shards.entity(TYPE, memory),
            replyTo -> new LookUpFeatures(features.sortedKeys(), replyTo))
        .thenApply(
            model -> {
              if (model.isEmpty()) {
                knownEmpty.put(memory, true);
              }
              return model;
            });
  }

  /**
   * A reader says of messages of his whether they are junk. That is known once this is done,
   * whatever becomes of the node, unless his memory does not answer soon; they are read afterwards.
   * Never fails.
   */
  CompletionStage<Done> onLabeled(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return notes.submit(reader, () -> write(reader, messages, isJunk));
  }

  private CompletionStage<Done> write(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return shards
        .<SpamTrainingCommand, Done>ask(
            shards.entity(TYPE, reader.key()),
            replyTo -> new LabelMessages(messages, isJunk, LocalDate.now(clock), replyTo))
        .thenApply(
            done -> {
              knownEmpty.invalidate(reader.key());
              return done;
            });
  }

  /**
   * The user moved messages into Junk or out of it, which decides whether their forwarders are
   * trusted.
   */
  CompletionStage<Done> onMoved(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return moves.submit(
        reader,
        () ->
            Source.from(messages)
                .mapAsync(1, content -> forwarding(reader, content))
                .mapAsync(
                    1,
                    mail ->
                        isJunk
                            ? contacts.distrustForwarders(reader, mail)
                            : contacts.trustForwarders(reader, mail))
                .run(materializer));
  }

  private CompletionStage<ContactLookupKeys> forwarding(AccountId reader, ContentId content) {
    return contents
        .summaries(reader, List.of(content))
        .thenCompose(found -> featuresOf(reader, content, found.get(0)))
        .thenCompose(LazyMessageFeatures::contactKeys);
  }

  /** A reader answered messages of his. */
  CompletionStage<Done> onAnswered(AccountId reader, List<ContentId> messages) {
    return contents
        .summariesOfExisting(reader, messages)
        .thenApply(
            found -> {
              found.stream()
                  .flatMap(Optional::stream)
                  .forEach(message -> contacts.recordAnswered(reader, message.envelope()));
              return Done.getInstance();
            });
  }

  /** What a judged message is like. Others of the domain learn of it, too. */
  private CompletionStage<Optional<SpamFeatureSet>> read(
      String account, ContentId content, boolean isJunk) {
    AccountId reader = AccountId.ofKey(account);
    return contents
        .summariesOfExisting(reader, List.of(content))
        .thenCompose(
            found ->
                found.get(0).isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : featuresOf(reader, content, found.get(0).get())
                        .thenCompose(
                            message ->
                                currentAddress
                                    .apply(reader)
                                    .thenCompose(named -> read(named, content, message, isJunk)))
                        .thenApply(Optional::of));
  }

  private CompletionStage<SpamFeatureSet> read(
      AccountId reader, ContentId content, LazyMessageFeatures message, boolean isJunk) {

    others.train(message.size(), message.bytes(), isJunk);
    return message
        .features()
        .thenCompose(
            features ->
                isShared(reader)
                    ? teach(
                            reader.domain(),
                            content,
                            TrainingSample.of(features, isJunk, LocalDate.now(clock)),
                            false)
                        .thenApply(done -> features)
                    : CompletableFuture.completedStage(features));
  }

  private CompletionStage<Done> teach(
      String memory, ContentId content, TrainingSample lesson, boolean isUnasked) {
    return shards
        .<SpamTrainingCommand, Done>ask(
            shards.entity(TYPE, memory), replyTo -> new Train(content, lesson, isUnasked, replyTo))
        .thenApply(
            done -> {
              knownEmpty.invalidate(memory);
              return done;
            });
  }

  boolean isEnabled() {
    return settings.isOn();
  }

  /** Nobody of this address teaches any more; who gets it next begins anew. May be repeated. */
  public CompletionStage<Done> forget(AccountId reader) {
    return forget(reader.key()).thenCombine(contacts.forget(reader), (done, too) -> done);
  }

  /** The same for a domain, which has no accounts any more. */
  public CompletionStage<Done> forgetDomain(String domain) {
    return forget(domain);
  }

  private CompletionStage<Done> forget(String memory) {
    return shards.<SpamTrainingCommand, Done>ask(shards.entity(TYPE, memory), Forget::new);
  }
}
