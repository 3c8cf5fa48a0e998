package dev.staffetta.incoming.learning;

import dev.staffetta.incoming.learning.ReaderMemoryChange.Unread;
import dev.staffetta.journal.SegmentedSnapshot;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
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
record Lessons(
    JunkModel model,
    HashPMap<ContentId, Boolean> judged,
    PVector<ContentId> order,
    OrderedPMap<ContentId, Unread> unread)
    implements SegmentedSnapshot {
  static final Lessons NONE =
      new Lessons(JunkModel.EMPTY, HashTreePMap.empty(), TreePVector.empty(), OrderedPMap.empty());

  private static final int MOST_JUDGED = 2000;
  private static final int PIECE_BYTES = 128 * 1024;

  /** Part of a model's stored form: a log entry holds no whole one. */
  record Piece(ByteString bytes) {}

  /** The snapshot but for the model. */
  record Root(List<Judged> judged) implements SegmentedSnapshot.Root {
    Root {
      judged = List.copyOf(judged);
    }

    @Override
    public Lessons withSegments(List<Object> segments) {
      ByteString model =
          segments.stream()
              .map(segment -> ((Piece) segment).bytes())
              .reduce(ByteString.emptyByteString(), ByteString::concat);
      Lessons lessons =
          new Lessons(
              JunkModel.fromBytes(model.toArrayUnsafe()), NONE.judged, NONE.order, NONE.unread);
      for (Judged one : judged) {
        lessons = lessons.with(one.content(), one.isJunk(), one.unread());
      }
      return lessons;
    }
  }

  /** A message that was judged. */
  record Judged(ContentId content, boolean isJunk, Optional<Unread> unread) {
    /** One that was read, too. */
    Judged(ContentId content, boolean isJunk) {
      this(content, isJunk, Optional.empty());
    }
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  /** What the reader said of a message, if it is remembered. */
  Optional<Boolean> judged(ContentId content) {
    return Optional.ofNullable(judged.get(content));
  }

  Lessons after(ContentId content, Lesson lesson, Optional<Unread> isUnread) {
    Lessons taught = new Lessons(model.after(lesson), judged, order, unread);
    return lesson.isTakenBack()
        ? taught.without(content)
        : taught.with(content, lesson.isJunk(), isUnread);
  }

  private Lessons without(ContentId content) {
    return new Lessons(model, judged.minus(content), order.minus(content), unread.minus(content));
  }

  private Lessons with(ContentId content, boolean isJunk, Optional<Unread> isUnread) {
    Lessons more =
        new Lessons(
            model,
            judged.plus(content, isJunk),
            (judged.containsKey(content) ? order.minus(content) : order).plus(content),
            isUnread.isPresent() ? unread.plus(content, isUnread.get()) : unread.minus(content));
    return more.order.size() > MOST_JUDGED ? more.without(more.order.get(0)) : more;
  }

  @Override
  public Root root() {
    return new Root(
        order.stream()
            .map(one -> new Judged(one, judged.get(one), Optional.ofNullable(unread.get(one))))
            .toList());
  }

  @Override
  public List<Piece> segments() {
    ByteString bytes = ByteString.fromArrayUnsafe(model.toBytes());
    List<Piece> pieces = new ArrayList<>();
    for (int from = 0; from < bytes.size(); from += PIECE_BYTES) {
      pieces.add(new Piece(bytes.slice(from, Math.min(bytes.size(), from + PIECE_BYTES))));
    }
    return pieces;
  }
}
