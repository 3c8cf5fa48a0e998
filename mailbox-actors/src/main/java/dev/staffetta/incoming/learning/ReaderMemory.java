package dev.staffetta.incoming.learning;

import dev.staffetta.incoming.learning.ReaderMemoryCommand.GiveUp;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.HasRead;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Recall;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Signal;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.StoreSaid;
import dev.staffetta.incoming.learning.ReaderMemoryCommand.Teach;
import dev.staffetta.junk.Features;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.AtHand;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.StoredEntity;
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
final class ReaderMemory
    extends StoredEntity<ReaderMemoryCommand, ReaderMemoryChange, Lessons, Done> {
  private static final Logger log = LoggerFactory.getLogger(ReaderMemory.class);

  /** A snapshot has up to a megabyte, a lesson a kilobyte. */
  private static final int SNAPSHOT_EVERY = 500;

  /** In memory it takes up to 1.8 MB: who gets no mail needs none. */
  private static final Duration IDLE = Duration.ofMinutes(2);

  /** Before a message that could not be read is tried again. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int MOST_ATTEMPTS = 10;

  private final String account;
  private final Start<ReaderMemoryCommand> start;
  private final Pupil pupil;
  private final AtHand<JunkModel> atHand;
  private final Clock clock;

  /** Whether a message is being read. Used, as is the next, on the actor's thread only. */
  private boolean isReading;

  /** To read the same message. */
  private int attempts;

  /** Who reads what a reader judged. */
  interface Pupil {
    /** What a message is like; empty: it is gone. Fails where nobody can say now. */
    CompletionStage<Optional<Features>> read(String account, ContentId content, boolean isJunk);
  }

  static Behavior<ReaderMemoryCommand> create(
      String account,
      Place<ReaderMemoryCommand> place,
      Pupil pupil,
      AtHand<JunkModel> atHand,
      Clock clock) {
    return start(
        ReaderMemoryCommand.class,
        start -> new ReaderMemory(account, start, place, pupil, atHand, clock));
  }

  static String persistenceId(String account) {
    return Readers.TYPE.name() + "|" + account;
  }

  private ReaderMemory(
      String account,
      Start<ReaderMemoryCommand> start,
      Place<ReaderMemoryCommand> place,
      Pupil pupil,
      AtHand<JunkModel> atHand,
      Clock clock) {
    super(
        persistenceId(account),
        start,
        place,
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.account = account;
    this.start = start;
    this.pupil = pupil;
    this.atHand = atHand;
    this.clock = clock;
    start.context().setReceiveTimeout(IDLE, Signal.IDLE);
  }

  @Override
  public Lessons emptyState() {
    return Lessons.NONE;
  }

  @Override
  protected Done circumstances(long lastChange) {
    return Done.getInstance();
  }

  @Override
  protected void recovered(Lessons lessons) {
    atHand.show(account, this, lessons.model());
    readNext(lessons);
  }

  @Override
  protected void written(Lessons lessons) {
    atHand.show(account, this, lessons.model());
    readNext(lessons);
  }

  @Override
  protected void ended() {
    atHand.withdraw(account, this);
  }

  /** What changed nothing was not written: so it may be that the disk had no room for a lesson. */
  @Override
  protected void confirmed(Lessons lessons) {
    if (!isReading && !lessons.unread().isEmpty()) {
      start.timers().startSingleTimer(Signal.READ, PAUSE);
    }
  }

  private void readNext(Lessons lessons) {
    if (!isReading && !lessons.unread().isEmpty()) {
      isReading = true;
      ContentId next = lessons.unread().keySet().iterator().next();
      start
          .context()
          .pipeToSelf(
              pupil.read(account, next, lessons.judged(next).orElseThrow()),
              (features, failure) ->
                  failure == null
                      ? new HasRead(next, features, true)
                      : new HasRead(next, Optional.empty(), false));
    }
  }

  @Override
  protected Effect<ReaderMemoryChange, Lessons> onOther(
      Lessons lessons, ReaderMemoryCommand message) {
    if (message == Signal.IDLE && isIdle() && lessons.unread().isEmpty()) {
      leave();
    } else if (message instanceof Recall recall) {
      atHand.show(account, this, lessons.model());
      recall.replyTo().tell(Answer.done(lessons.model().about(recall.features())));
    } else if (message instanceof HasRead read) {
      onRead(lessons, read);
    } else if (message == Signal.READ) {
      isReading = false;
      readNext(lessons);
    }
    return Effect().none();
  }

  private void onRead(Lessons lessons, HasRead read) {
    ContentId content = read.content();
    if (!read.isRead() && ++attempts < MOST_ATTEMPTS) {
      start.timers().startSingleTimer(Signal.READ, PAUSE);
      return;
    }
    attempts = 0;
    isReading = false;
    Optional<Boolean> isJunk = lessons.judged(content);
    if (read.features().isPresent() && isJunk.isPresent()) {
      Lesson lesson = Lesson.of(read.features().get(), isJunk.get(), LocalDate.now(clock));
      gather(new Teach(content, lesson, start.context().getSystem().ignoreRef()));
    } else {
      log.info("{}: nothing is learnt from {}, which cannot be read", account, content);
      gather(new GiveUp(content, start.context().getSystem().ignoreRef()));
    }
  }
}
