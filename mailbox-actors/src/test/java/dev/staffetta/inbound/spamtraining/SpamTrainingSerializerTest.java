package dev.staffetta.inbound.spamtraining;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.GoldenFiles;
import dev.staffetta.spam.TrainingSample;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class SpamTrainingSerializerTest {
  private static final TrainingSample SAMPLE =
      new TrainingSample(
          ImmutableIntArray.of(-7, 1, 300), true, false, LocalDate.ofEpochDay(20_000));

  @Test
  void bytesOfEveryVersionAreRead() {
    GoldenFiles.assertAllAreRead(
        "learning",
        new SpamTrainingSerializer(),
        Map.of(
            "taught.1", new SpamTrainingChange.Trained(new ContentId(1, 2), SAMPLE),
            "forgotten.1", new SpamTrainingChange.Cleared(),
            "root.1",
                new SpamTrainingState.Root(
                    List.of(new SpamTrainingState.LabeledMessage(new ContentId(3, 4), true))),
            "piece.1", new SpamTrainingState.ModelSegment(ByteString.fromString("bytes"))));
  }
}
