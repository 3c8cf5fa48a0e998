package dev.staffetta.incoming.learning;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.Lesson;
import dev.staffetta.sharding.ValueForms;
import java.nio.ByteBuffer;

/** Codecs for spam training data sent between nodes. Instantiated by Pekko. */
public final class LearningForms extends ValueForms {
  private static final long serialVersionUID = 1;

  public LearningForms() {
    bytes(Lesson.class, Lesson::toBytes, Lesson::fromBytes);
    bytes(JunkModel.class, JunkModel::toBytes, JunkModel::fromBytes);
    bytes(ImmutableIntArray.class, LearningForms::bytes, LearningForms::numbers);
  }

  private static byte[] bytes(ImmutableIntArray numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.length() * Integer.BYTES);
    numbers.forEach(bytes::putInt);
    return bytes.array();
  }

  private static ImmutableIntArray numbers(byte[] bytes) {
    int[] numbers = new int[bytes.length / Integer.BYTES];
    ByteBuffer.wrap(bytes).asIntBuffer().get(numbers);
    return ImmutableIntArray.copyOf(numbers);
  }
}
