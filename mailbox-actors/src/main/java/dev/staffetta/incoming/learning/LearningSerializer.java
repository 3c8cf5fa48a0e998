package dev.staffetta.incoming.learning;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.incoming.learning.ReaderMemoryChange.Unread;
import dev.staffetta.incoming.learning.proto.LearningProto;
import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
import dev.staffetta.sharding.VersionedSerializer;
import java.util.Optional;

/** Serializes spam training data as defined in {@code learning.proto}. */
public final class LearningSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7304;

  /** Made by Pekko. */
  public LearningSerializer() {
    super(IDENTIFIER);
    form(
        "taught.1",
        ReaderMemoryChange.Taught.class,
        LearningSerializer::taught,
        LearningProto.Taught.parser(),
        change ->
            new ReaderMemoryChange.Taught(
                new ContentId(change.getContentHigh(), change.getContentLow()),
                Lesson.fromBytes(change.getLesson().toByteArray()),
                change.hasUnread() ? Optional.of(unread(change.getUnread())) : Optional.empty()));
    form(
        "forgotten.1",
        ReaderMemoryChange.Forgotten.class,
        change -> LearningProto.Forgotten.getDefaultInstance(),
        LearningProto.Forgotten.parser(),
        change -> new ReaderMemoryChange.Forgotten());
    form(
        "root.1",
        Lessons.Root.class,
        LearningSerializer::root,
        LearningProto.Root.parser(),
        LearningSerializer::root);
    form(
        "piece.1",
        Lessons.Piece.class,
        piece ->
            LearningProto.Piece.newBuilder()
                .setBytes(UnsafeByteOperations.unsafeWrap(piece.bytes().toArrayUnsafe()))
                .build(),
        LearningProto.Piece.parser(),
        piece ->
            new Lessons.Piece(
                org.apache.pekko.util.ByteString.fromArrayUnsafe(piece.getBytes().toByteArray())));
  }

  private static LearningProto.Taught taught(ReaderMemoryChange.Taught change) {
    LearningProto.Taught.Builder stored =
        LearningProto.Taught.newBuilder()
            .setContentHigh(change.content().high())
            .setContentLow(change.content().low())
            .setLesson(ByteString.copyFrom(change.lesson().toBytes()));
    change.unread().map(LearningSerializer::unread).ifPresent(stored::setUnread);
    return stored.build();
  }

  private static LearningProto.Unread unread(Unread unread) {
    LearningProto.Unread.Builder stored = LearningProto.Unread.newBuilder();
    unread.learntAsJunk().ifPresent(stored::setLearntAsJunk);
    return stored.build();
  }

  private static Unread unread(LearningProto.Unread stored) {
    return new Unread(
        stored.hasLearntAsJunk() ? Optional.of(stored.getLearntAsJunk()) : Optional.empty());
  }

  private static LearningProto.Root root(Lessons.Root root) {
    LearningProto.Root.Builder stored = LearningProto.Root.newBuilder();
    for (Lessons.Judged judged : root.judged()) {
      LearningProto.Judged.Builder one =
          LearningProto.Judged.newBuilder()
              .setContentHigh(judged.content().high())
              .setContentLow(judged.content().low())
              .setIsJunk(judged.isJunk());
      judged.unread().map(LearningSerializer::unread).ifPresent(one::setUnread);
      stored.addJudged(one);
    }
    return stored.build();
  }

  private static Lessons.Root root(LearningProto.Root stored) {
    return new Lessons.Root(
        stored.getJudgedList().stream()
            .map(
                judged ->
                    new Lessons.Judged(
                        new ContentId(judged.getContentHigh(), judged.getContentLow()),
                        judged.getIsJunk(),
                        judged.hasUnread()
                            ? Optional.of(unread(judged.getUnread()))
                            : Optional.empty()))
            .toList());
  }
}
