package dev.staffetta.incoming.learning;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.incoming.contacts.ContactBook;
import dev.staffetta.incoming.contacts.Correspondence;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Forget;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Judge;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Recall;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Teach;
import dev.staffetta.junk.Features;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.JunkVerdict;
import dev.staffetta.junk.Lesson;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sharding.AtHand;
import dev.staffetta.sharding.Places;
import dev.staffetta.sharding.Shards;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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
public final class Readers {
  static final EntityTypeKey<ReaderMemoryCommand> TYPE =
      EntityTypeKey.create(ReaderMemoryCommand.class, "Reader");

  private static final Logger log = LoggerFactory.getLogger(Readers.class);

  /** A delivery does not wait longer for what somebody taught. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Whoever taught nothing is not asked at each mail. */
  private static final Duration KNOWN_EMPTY = Duration.ofSeconds(10);

  /** On a node: each takes up to 1.8 MB, and one letter to all may want all of them. */
  private static final int MOST_MEMORIES = 100;

  private static final int MOST_KNOWN_EMPTY = 10_000;

  private final Shards shards;
  private final IncomingSettings.Learning settings;
  private final Contents contents;
  private final ContactBook contacts;
  private final Tutor others;
  private final Materializer materializer;
  private final Clock clock;
  private final Notes notes;
  private final Notes moves = new Notes(Notes.PATIENCE);
  private final AtHand<JunkModel> atHand = new AtHand<>(System::nanoTime);
  private final BusyModels busy;

  /** Apart from what readers say, so that it never crowds that out. */
  private final Notes unasked;

  private final Cache<String, Boolean> knownEmpty =
      CacheBuilder.newBuilder().expireAfterWrite(KNOWN_EMPTY).maximumSize(MOST_KNOWN_EMPTY).build();

  private Readers(
      Shards shards,
      IncomingSettings.Learning settings,
      Contents contents,
      ContactBook contacts,
      Tutor others,
      Materializer materializer,
      Clock clock) {
    this.shards = shards;
    this.settings = settings;
    this.contents = contents;
    this.contacts = contacts;
    this.others = others;
    this.materializer = materializer;
    this.clock = clock;
    this.busy = new BusyModels(new ReplicaLessons(materializer.system()), System::nanoTime);
    this.notes = new Notes(Notes.PATIENCE);
    this.unasked = new Notes(Notes.PATIENCE);
  }

  /**
   * Makes this node ready to remember what readers teach, and whom they write to.
   *
   * @param contents of the mail that they judge
   * @param others who learn from it too
   */
  public static Readers start(
      Shards shards,
      IncomingSettings.Learning settings,
      Contents contents,
      Tutor others,
      Materializer materializer,
      Clock clock,
      Places places) {
    Readers readers =
        new Readers(
            shards,
            settings,
            contents,
            ContactBook.start(shards, places),
            others,
            materializer,
            clock);
    shards.start(
        TYPE,
        ReaderMemoryCommand.Signal.STOP,
        MOST_MEMORIES,
        entity ->
            ReaderMemory.create(
                entity.getEntityId(), places.of(entity), readers::read, readers.atHand, clock));
    return readers;
  }

  /** Somebody else who is told what readers teach. */
  public interface Tutor {
    /** Nobody is. */
    Tutor NONE = (size, bytes, isJunk) -> {};

    /** A message was judged. Neither blocks nor fails. */
    void teach(long size, Source<ByteString, NotUsed> bytes, boolean isJunk);
  }

  /** Whom the readers write to. */
  public ContactBook contacts() {
    return contacts;
  }

  /** A message on its way to readers, for the other questions here. */
  public MessageReading reading(SpooledMessage message) {
    return MessageReading.of(message, materializer);
  }

  /** The same of one that he has. */
  CompletionStage<MessageReading> reading(
      AccountId reader, ContentId content, MessageSummary summary) {
    return MessageReading.of(contents, reader, content, summary, materializer);
  }

  /**
   * What a reader's lessons say of a message for him. His own correspondence is no junk, whatever
   * they say. Comes soon, and never fails: nothing is said when nobody answers.
   */
  public CompletionStage<Hearing> judge(AccountId reader, MessageReading message) {
    boolean isNothingKnown =
        isEmpty(reader.address()) && (!isShared(reader) || isEmpty(reader.domain()));
    if (!settings.isOn() || isNothingKnown) {
      return CompletableFuture.completedStage(Hearing.UNKNOWN);
    }
    return hear(reader, message)
        .thenCompose(
            heard ->
                heard.verdict().isJunk()
                    ? isOwn(reader, message).thenApply(isOwn -> isOwn ? Hearing.UNKNOWN : heard)
                    : CompletableFuture.completedStage(heard))
        .toCompletableFuture()
        .copy()
        .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info("{}: mail is not judged by what was taught: {}", reader, failure.toString());
              knownEmpty.put(reader.address(), true);
              knownEmpty.put(reader.domain(), true);
              return Hearing.UNKNOWN;
            });
  }

  /** Whether a message is by somebody whom the reader writes to, or answers him. */
  CompletionStage<Boolean> isOwn(AccountId reader, MessageReading message) {
    return message
        .correspondence()
        .thenCompose(mail -> contacts.knewLately(reader, mail.withoutForwarders()));
  }

  /** What a reader's lessons say of a message; fails when nobody answers. */
  CompletionStage<JunkVerdict> verdict(AccountId reader, MessageReading message) {
    return hear(reader, message).thenApply(Hearing::verdict);
  }

  private CompletionStage<Hearing> hear(AccountId reader, MessageReading message) {
    return message
        .features()
        .thenCompose(
            features ->
                recall(reader.address(), features)
                    .thenCombine(
                        isShared(reader)
                            ? recall(reader.domain(), features)
                            : CompletableFuture.completedStage(JunkModel.EMPTY),
                        (own, others) -> Hearing.of(features, own, others)));
  }

  /** An inbound message was delivered; the filter may train on it in the background. */
  public void delivered(
      AccountId reader, ContentId content, Hearing heard, MessageReading message) {
    heard.lesson().ifPresent(isJunk -> learn(reader, reader.address(), content, message, isJunk));
    if (heard.isExample()) {
      learn(reader, reader.domain(), content, message, false);
    }
  }

  /** By a message that was read to be judged. Nobody waits for it. */
  private void learn(
      AccountId reader, String memory, ContentId content, MessageReading message, boolean isJunk) {
    unasked.take(
        reader,
        () ->
            message
                .features()
                .thenCompose(
                    features ->
                        teach(
                            memory,
                            content,
                            Lesson.of(features, isJunk, LocalDate.now(clock)),
                            true)));
  }

  private boolean isShared(AccountId reader) {
    return settings.isShared() && !settings.notShared().contains(reader.domain());
  }

  private boolean isEmpty(String memory) {
    return atHand
        .of(memory)
        .map(JunkModel::isEmpty)
        .orElseGet(() -> knownEmpty.getIfPresent(memory) != null);
  }

  private CompletionStage<JunkModel> recall(String memory, Features features) {
    Optional<JunkModel> here = atHand.of(memory);
    if (here.isPresent()) {
      return CompletableFuture.completedStage(here.get());
    }
    if (isEmpty(memory)) {
      return CompletableFuture.completedStage(JunkModel.EMPTY);
    }
    return busy.of(memory)
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> ask(memory, features));
  }

  private CompletionStage<JunkModel> ask(String memory, Features features) {
    return shards
        .<ReaderMemoryCommand, JunkModel>ask(
            shards.entity(TYPE, memory), replyTo -> new Recall(features.numbers(), replyTo))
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
  CompletionStage<Done> judged(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return notes.take(reader, () -> write(reader, messages, isJunk));
  }

  private CompletionStage<Done> write(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return shards
        .<ReaderMemoryCommand, Done>ask(
            shards.entity(TYPE, reader.address()),
            replyTo -> new Judge(messages, isJunk, LocalDate.now(clock), replyTo))
        .thenApply(
            done -> {
              knownEmpty.invalidate(reader.address());
              return done;
            });
  }

  /**
   * The user moved messages into Junk or out of it, which decides whether their forwarders are
   * trusted.
   */
  CompletionStage<Done> moved(AccountId reader, List<ContentId> messages, boolean isJunk) {
    return moves.take(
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

  private CompletionStage<Correspondence> forwarding(AccountId reader, ContentId content) {
    return contents
        .summaries(reader, List.of(content))
        .thenCompose(found -> reading(reader, content, found.get(0)))
        .thenCompose(MessageReading::correspondence);
  }

  /** A reader answered messages of his. */
  CompletionStage<Done> answered(AccountId reader, List<ContentId> messages) {
    return contents
        .summariesOfExisting(reader, messages)
        .thenApply(
            found -> {
              found.stream()
                  .flatMap(Optional::stream)
                  .forEach(message -> contacts.answered(reader, message.envelope()));
              return Done.getInstance();
            });
  }

  /** What a judged message is like. Others of the domain learn of it, too. */
  private CompletionStage<Optional<Features>> read(
      String account, ContentId content, boolean isJunk) {
    AccountId reader = new AccountId(account);
    return contents
        .summariesOfExisting(reader, List.of(content))
        .thenCompose(
            found ->
                found.get(0).isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : reading(reader, content, found.get(0).get())
                        .thenCompose(message -> read(reader, content, message, isJunk))
                        .thenApply(Optional::of));
  }

  private CompletionStage<Features> read(
      AccountId reader, ContentId content, MessageReading message, boolean isJunk) {

    others.teach(message.size(), message.bytes(), isJunk);
    return message
        .features()
        .thenCompose(
            features ->
                isShared(reader)
                    ? teach(
                            reader.domain(),
                            content,
                            Lesson.of(features, isJunk, LocalDate.now(clock)),
                            false)
                        .thenApply(done -> features)
                    : CompletableFuture.completedStage(features));
  }

  private CompletionStage<Done> teach(
      String memory, ContentId content, Lesson lesson, boolean isUnasked) {
    return shards
        .<ReaderMemoryCommand, Done>ask(
            shards.entity(TYPE, memory), replyTo -> new Teach(content, lesson, isUnasked, replyTo))
        .thenApply(
            done -> {
              knownEmpty.invalidate(memory);
              return done;
            });
  }

  boolean isOn() {
    return settings.isOn();
  }

  /** Nobody of this address teaches any more; who gets it next begins anew. May be repeated. */
  public CompletionStage<Done> forget(AccountId reader) {
    return forget(reader.address()).thenCombine(contacts.forget(reader), (done, too) -> done);
  }

  /** The same for a domain, which has no accounts any more. */
  public CompletionStage<Done> forgetDomain(String domain) {
    return forget(domain);
  }

  private CompletionStage<Done> forget(String memory) {
    return shards.<ReaderMemoryCommand, Done>ask(shards.entity(TYPE, memory), Forget::new);
  }
}
