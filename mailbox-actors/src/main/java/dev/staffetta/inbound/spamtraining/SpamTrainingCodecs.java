package dev.staffetta.inbound.spamtraining;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.sharding.ValueCodecs;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.TrainingSample;
import java.nio.ByteBuffer;

/** Codecs for spam training data sent between nodes. Instantiated by Pekko. */
public final class SpamTrainingCodecs extends ValueCodecs {
  private static final long serialVersionUID = 1;

  public SpamTrainingCodecs() {
    registerCodec(TrainingSample.class, TrainingSample::toBytes, TrainingSample::fromBytes);
    registerCodec(SpamModel.class, SpamModel::toBytes, SpamModel::fromBytes);
    registerCodec(ImmutableIntArray.class, SpamTrainingCodecs::bytes, SpamTrainingCodecs::numbers);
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
