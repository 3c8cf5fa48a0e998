package dev.staffetta.incoming.learning;

import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
import dev.staffetta.sharding.StateChange;
import java.util.Optional;

/** A persisted event of a user's spam training. */
sealed interface ReaderMemoryChange extends StateChange<Lessons> {
  /**
   * A message was judged, or a judgement taken back.
   *
   * @param unread set where the message is still to be read: the lesson has no features yet
   */
  record Taught(ContentId content, Lesson lesson, Optional<Unread> unread)
      implements ReaderMemoryChange {
    /** By a message that was read. */
    Taught(ContentId content, Lesson lesson) {
      this(content, lesson, Optional.empty());
    }

    @Override
    public Lessons applyTo(Lessons lessons) {
      return lessons.after(content, lesson, unread);
    }
  }

  /**
   * A message that was judged and is still to be read.
   *
   * @param learntAsJunk as what the model has it meanwhile; empty: it has it not
   */
  record Unread(Optional<Boolean> learntAsJunk) {}

  /** All of it is forgotten. */
  record Forgotten() implements ReaderMemoryChange {
    @Override
    public Lessons applyTo(Lessons lessons) {
      return Lessons.NONE;
    }

    @Override
    public boolean makesRoom() {
      return true;
    }
  }
}
