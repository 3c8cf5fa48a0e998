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

  /** Made by Pekko. */
  public SpamTrainingSerializer() {
    super(IDENTIFIER);
    registerCodec(
        "taught.1",
        SpamTrainingChange.Trained.class,
        SpamTrainingSerializer::taught,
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
        piece ->
            LearningProto.Piece.newBuilder()
                .setBytes(UnsafeByteOperations.unsafeWrap(piece.bytes().toArrayUnsafe()))
                .build(),
        LearningProto.Piece.parser(),
        piece ->
            new SpamTrainingState.ModelSegment(
                org.apache.pekko.util.ByteString.fromArrayUnsafe(piece.getBytes().toByteArray())));
  }

  private static LearningProto.Taught taught(SpamTrainingChange.Trained change) {
    LearningProto.Taught.Builder stored =
        LearningProto.Taught.newBuilder()
            .setContentHigh(change.content().high())
            .setContentLow(change.content().low())
            .setLesson(ByteString.copyFrom(change.lesson().toBytes()));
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
    for (SpamTrainingState.LabeledMessage judged : root.judged()) {
      LearningProto.Judged.Builder one =
          LearningProto.Judged.newBuilder()
              .setContentHigh(judged.content().high())
              .setContentLow(judged.content().low())
              .setIsJunk(judged.isJunk());
      judged.unread().map(SpamTrainingSerializer::unread).ifPresent(one::setUnread);
      stored.addJudged(one);
    }
    return stored.build();
  }

  private static SpamTrainingState.Root root(LearningProto.Root stored) {
    return new SpamTrainingState.Root(
        stored.getJudgedList().stream()
            .map(
                judged ->
                    new SpamTrainingState.LabeledMessage(
                        new ContentId(judged.getContentHigh(), judged.getContentLow()),
                        judged.getIsJunk(),
                        judged.hasUnread()
                            ? Optional.of(unread(judged.getUnread()))
                            : Optional.empty()))
            .toList());
  }
}
