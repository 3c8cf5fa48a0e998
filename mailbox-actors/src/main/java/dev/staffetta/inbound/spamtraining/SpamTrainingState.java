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
 * @param judged the most recently labelled messages, and whether each is junk, so that a label can
 *     be changed
 * @param order the labelled messages, oldest first
 * @param unread the labelled messages whose features are not loaded yet, oldest first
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
  private static final long BYTES_PER_LABEL = 160;
  private static final int SEGMENT_BYTES = 128 * 1024;

  /** A part of a serialized model, which is too large for one log entry. */
  record ModelSegment(ByteString bytes) {}

  /** The snapshot's root: everything but the model. */
  record Root(List<LabeledMessage> judged) implements SegmentedSnapshot.Root {
    Root {
      judged = List.copyOf(judged);
    }

    @Override
    public SpamTrainingState withSegments(List<Object> segments) {

      SpamTrainingState state =
          new SpamTrainingState(
              SpamModel.fromBytes(join(segments)), NONE.judged, NONE.order, NONE.unread);
      for (LabeledMessage message : judged) {
        state = state.with(message.content(), message.isJunk(), message.unread());
      }
      return state;
    }
  }

  /** A message that the user labelled. */
  record LabeledMessage(ContentId content, boolean isJunk, Optional<TrainingQueued> unread) {
    /** A labelled message whose features are loaded. */
    LabeledMessage(ContentId content, boolean isJunk) {
      this(content, isJunk, Optional.empty());
    }
  }

  /** Joins segments into the serialized model. */
  static byte[] join(List<Object> segments) {
    return segments.stream()
        .map(segment -> ((ModelSegment) segment).bytes())
        .reduce(ByteString.emptyByteString(), ByteString::concat)
        .toArrayUnsafe();
  }

  /** The estimated heap usage. */
  long sizeInBytes() {
    return model.sizeInBytes() + BYTES_PER_LABEL * order.size();
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  /** Whether the user labelled a message as junk; empty if no label is remembered. */
  Optional<Boolean> judged(ContentId content) {
    return Optional.ofNullable(judged.get(content));
  }

  SpamTrainingState after(
      ContentId content, TrainingSample sample, Optional<TrainingQueued> queued) {
    SpamTrainingState trained =
        new SpamTrainingState(model.trainedWith(sample), judged, order, unread);
    return sample.isTakenBack()
        ? trained.without(content)
        : trained.with(content, sample.isJunk(), queued);
  }

  private SpamTrainingState without(ContentId content) {
    return new SpamTrainingState(
        model, judged.minus(content), order.minus(content), unread.minus(content));
  }

  private SpamTrainingState with(
      ContentId content, boolean isJunk, Optional<TrainingQueued> queued) {
    SpamTrainingState more =
        new SpamTrainingState(
            model,
            judged.plus(content, isJunk),
            (judged.containsKey(content) ? order.minus(content) : order).plus(content),
            queued.isPresent() ? unread.plus(content, queued.get()) : unread.minus(content));
    return more.order.size() > MAX_LABELED ? more.without(more.order.get(0)) : more;
  }

  @Override
  public Root root() {
    return new Root(
        order.stream()
            .map(
                message ->
                    new LabeledMessage(
                        message, judged.get(message), Optional.ofNullable(unread.get(message))))
            .toList());
  }

  @Override
  public List<ModelSegment> segments() {
    ByteString bytes = ByteString.fromArrayUnsafe(model.toBytes());
    List<ModelSegment> modelSegments = new ArrayList<>();
    for (int from = 0; from < bytes.size(); from += SEGMENT_BYTES) {
      modelSegments.add(
          new ModelSegment(bytes.slice(from, Math.min(bytes.size(), from + SEGMENT_BYTES))));
    }
    return modelSegments;
  }
}
