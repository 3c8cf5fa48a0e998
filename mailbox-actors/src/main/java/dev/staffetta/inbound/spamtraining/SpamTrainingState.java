package dev.staffetta.inbound.spamtraining;

import dev.staffetta.inbound.spamtraining.SpamTrainingChange.TrainingQueued;
import dev.staffetta.journal.SegmentedSnapshot;
import dev.staffetta.model.ContentId;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.TrainingSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.OrderedPMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * All spam training data of one user.
 *
 * @param judged the last messages that he judged, and whether as junk: he may change his mind
 * @param order of these, oldest first
 * @param unread those of them that are still to be read, oldest first
 */
record SpamTrainingState(
    SpamModel model,
    HashPMap<ContentId, Boolean> judged,
    PVector<ContentId> order,
    OrderedPMap<ContentId, TrainingQueued> unread)
    implements SegmentedSnapshot {
  static final SpamTrainingState NONE =
      new SpamTrainingState(
          SpamModel.EMPTY, HashTreePMap.empty(), TreePVector.empty(), OrderedPMap.empty());

  private static final int MAX_LABELED = 2000;
  private static final int SEGMENT_BYTES = 128 * 1024;

  /** Part of a model's stored form: a log entry holds no whole one. */
  record ModelSegment(ByteString bytes) {}

  /** The snapshot but for the model. */
  record Root(List<LabeledMessage> judged) implements SegmentedSnapshot.Root {
    Root {
      judged = List.copyOf(judged);
    }

    @Override
    public SpamTrainingState withSegments(List<Object> segments) {

      SpamTrainingState lessons =
          new SpamTrainingState(
              SpamModel.fromBytes(join(segments)), NONE.judged, NONE.order, NONE.unread);
      for (LabeledMessage one : judged) {
        lessons = lessons.with(one.content(), one.isJunk(), one.unread());
      }
      return lessons;
    }
  }

  /** A message that was judged. */
  record LabeledMessage(ContentId content, boolean isJunk, Optional<TrainingQueued> unread) {
    /** One that was read, too. */
    LabeledMessage(ContentId content, boolean isJunk) {
      this(content, isJunk, Optional.empty());
    }
  }

  /** The stored form of the model that has these segments. */
  static byte[] join(List<Object> segments) {
    return segments.stream()
        .map(segment -> ((ModelSegment) segment).bytes())
        .reduce(ByteString.emptyByteString(), ByteString::concat)
        .toArrayUnsafe();
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  /** What the reader said of a message, if it is remembered. */
  Optional<Boolean> judged(ContentId content) {
    return Optional.ofNullable(judged.get(content));
  }

  SpamTrainingState after(
      ContentId content, TrainingSample lesson, Optional<TrainingQueued> isUnread) {
    SpamTrainingState taught =
        new SpamTrainingState(model.trainedWith(lesson), judged, order, unread);
    return lesson.isTakenBack()
        ? taught.without(content)
        : taught.with(content, lesson.isJunk(), isUnread);
  }

  private SpamTrainingState without(ContentId content) {
    return new SpamTrainingState(
        model, judged.minus(content), order.minus(content), unread.minus(content));
  }

  private SpamTrainingState with(
      ContentId content, boolean isJunk, Optional<TrainingQueued> isUnread) {
    SpamTrainingState more =
        new SpamTrainingState(
            model,
            judged.plus(content, isJunk),
            (judged.containsKey(content) ? order.minus(content) : order).plus(content),
            isUnread.isPresent() ? unread.plus(content, isUnread.get()) : unread.minus(content));
    return more.order.size() > MAX_LABELED ? more.without(more.order.get(0)) : more;
  }

  @Override
  public Root root() {
    return new Root(
        order.stream()
            .map(
                one ->
                    new LabeledMessage(one, judged.get(one), Optional.ofNullable(unread.get(one))))
            .toList());
  }

  @Override
  public List<ModelSegment> segments() {
    ByteString bytes = ByteString.fromArrayUnsafe(model.toBytes());
    List<ModelSegment> pieces = new ArrayList<>();
    for (int from = 0; from < bytes.size(); from += SEGMENT_BYTES) {
      pieces.add(new ModelSegment(bytes.slice(from, Math.min(bytes.size(), from + SEGMENT_BYTES))));
    }
    return pieces;
  }
}
