package dev.staffetta.inbound.spamtraining;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.inbound.spamtraining.SpamTrainingChange.TrainingQueued;
import dev.staffetta.inbound.spamtraining.proto.LearningProto;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.VersionedSerializer;
import dev.staffetta.spam.TrainingSample;
import java.util.Optional;

/** Serializes spam training data as defined in {@code learning.proto}. */
public final class SpamTrainingSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7304;

  /** Called by Pekko. */
  public SpamTrainingSerializer() {
    super(IDENTIFIER);
    registerCodec(
        "taught.1",
        SpamTrainingChange.Trained.class,
        SpamTrainingSerializer::trained,
        LearningProto.Taught.parser(),
        change ->
            new SpamTrainingChange.Trained(
                new ContentId(change.getContentHigh(), change.getContentLow()),
                TrainingSample.fromBytes(change.getLesson().toByteArray()),
                change.hasUnread() ? Optional.of(unread(change.getUnread())) : Optional.empty()));
    registerCodec(
        "forgotten.1",
        SpamTrainingChange.Cleared.class,
        change -> LearningProto.Forgotten.getDefaultInstance(),
        LearningProto.Forgotten.parser(),
        change -> new SpamTrainingChange.Cleared());
    registerCodec(
        "root.1",
        SpamTrainingState.Root.class,
        SpamTrainingSerializer::root,
        LearningProto.Root.parser(),
        SpamTrainingSerializer::root);
    registerCodec(
        "piece.1",
        SpamTrainingState.ModelSegment.class,
        segment ->
            LearningProto.Piece.newBuilder()
                .setBytes(UnsafeByteOperations.unsafeWrap(segment.bytes().toArrayUnsafe()))
                .build(),
        LearningProto.Piece.parser(),
        segment ->
            new SpamTrainingState.ModelSegment(
                org.apache.pekko.util.ByteString.fromArrayUnsafe(
                    segment.getBytes().toByteArray())));
  }

  private static LearningProto.Taught trained(SpamTrainingChange.Trained change) {
    LearningProto.Taught.Builder stored =
        LearningProto.Taught.newBuilder()
            .setContentHigh(change.content().high())
            .setContentLow(change.content().low())
            .setLesson(ByteString.copyFrom(change.sample().toBytes()));
    change.unread().map(SpamTrainingSerializer::unread).ifPresent(stored::setUnread);
    return stored.build();
  }

  private static LearningProto.Unread unread(TrainingQueued unread) {
    LearningProto.Unread.Builder stored = LearningProto.Unread.newBuilder();
    unread.learntAsJunk().ifPresent(stored::setLearntAsJunk);
    return stored.build();
  }

  private static TrainingQueued unread(LearningProto.Unread stored) {
    return new TrainingQueued(
        stored.hasLearntAsJunk() ? Optional.of(stored.getLearntAsJunk()) : Optional.empty());
  }

  private static LearningProto.Root root(SpamTrainingState.Root root) {
    LearningProto.Root.Builder stored = LearningProto.Root.newBuilder();
    for (SpamTrainingState.LabeledMessage labeled : root.judged()) {
      LearningProto.Judged.Builder builder =
          LearningProto.Judged.newBuilder()
              .setContentHigh(labeled.content().high())
              .setContentLow(labeled.content().low())
              .setIsJunk(labeled.isJunk());
      labeled.unread().map(SpamTrainingSerializer::unread).ifPresent(builder::setUnread);
      stored.addJudged(builder);
    }
    return stored.build();
  }

  private static SpamTrainingState.Root root(LearningProto.Root stored) {
    return new SpamTrainingState.Root(
        stored.getJudgedList().stream()
            .map(
                labeled ->
                    new SpamTrainingState.LabeledMessage(
                        new ContentId(labeled.getContentHigh(), labeled.getContentLow()),
                        labeled.getIsJunk(),
                        labeled.hasUnread()
                            ? Optional.of(unread(labeled.getUnread()))
                            : Optional.empty()))
            .toList());
  }
}
