package dev.staffetta.inbound.spamtraining;

import dev.staffetta.model.ContentId;
import dev.staffetta.spam.learning.SampleLabel;
import dev.staffetta.store.keys.KeyBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a user did with some messages. */
record SpamFeedback(Kind kind, List<ContentId> messages) {

  /** The ordinals are stored. */
  enum Kind {
    /** Moved them into Junk, or marked them as spam. */
    SPAM,
    /** Took them out of Junk. */
    HAM,
    /** Answered them, which people also do to ask a spammer to stop. */
    ANSWERED,
    /** Marked them as not spam outside Junk, which some clients do to all new mail. */
    MARKED_NOT_SPAM;

    /** Whether the user has surely judged the messages, so that the account needs a pool. */
    boolean isExplicit() {
      return this == SPAM || this == HAM;
    }

    /** The label that a message gets, given the one that it has; empty if that stays. */
    Optional<SampleLabel> labelAfter(Optional<SampleLabel> before) {
      boolean wasSpam = before.filter(SampleLabel::isSpam).isPresent();
      boolean applies = isExplicit() || (this == ANSWERED ? !wasSpam : wasSpam);
      return Optional.of(this == SPAM ? SampleLabel.REPORTED_SPAM : SampleLabel.REPORTED_HAM)
          .filter(label -> applies && !before.equals(Optional.of(label)));
    }
  }

  SpamFeedback {
    messages = List.copyOf(messages);
  }

  /** The stored form: {@code kind (1)}, and a {@code content id (16)} for each message. */
  @SuppressWarnings("EnumOrdinal")
  byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(1 + messages.size() * KeyBuilder.CONTENT_ID_BYTES);
    bytes.put((byte) kind.ordinal());
    messages.forEach(content -> bytes.putLong(content.high()).putLong(content.low()));
    return bytes.array();
  }

  @SuppressWarnings("EnumOrdinal")
  static SpamFeedback fromBytes(byte[] stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored);
    Kind kind = Kind.values()[bytes.get()];
    List<ContentId> messages = new ArrayList<>();
    while (bytes.hasRemaining()) {
      messages.add(new ContentId(bytes.getLong(), bytes.getLong()));
    }
    return new SpamFeedback(kind, messages);
  }
}
