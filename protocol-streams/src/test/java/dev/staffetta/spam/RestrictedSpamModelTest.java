package dev.staffetta.spam;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.ImmutableIntArray;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RestrictedSpamModelTest {
  private static final long SEED = 7;

  private final Random random = new Random(SEED);

  private ImmutableIntArray features() {
    return ImmutableIntArray.copyOf(random.ints(80, -300, 300).distinct().sorted());
  }

  @Test
  void readingOnlyAMessagesFeaturesGivesTheCountsOfTheWholeModel() {
    ImmutableIntArray wanted = features();
    List<TrainingSample> samples = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      samples.add(new TrainingSample(features(), i % 2 == 0, false, LocalDate.EPOCH.plusDays(i)));
    }
    samples.add(samples.get(3).reverted());
    SpamModel whole = SpamModel.EMPTY;
    for (TrainingSample sample : samples.subList(0, 40)) {
      whole = whole.trainedWith(sample);
    }
    SpamModel part = SpamModel.fromBytes(whole.toBytes(), wanted);
    for (TrainingSample sample : samples.subList(40, samples.size())) {
      whole = whole.trainedWith(sample);
      part = part.trainedWith(sample.restrictedTo(wanted));
    }

    assertThat(part.counts().size()).isEqualTo(wanted.length());
    assertThat(part.toBytes()).as("seed %d", SEED).isEqualTo(whole.restrictedTo(wanted).toBytes());
  }
}
