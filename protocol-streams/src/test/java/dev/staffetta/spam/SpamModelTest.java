package dev.staffetta.spam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.spam.SpamFeature.Kind;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpamModelTest {
  private static final LocalDate DAY = LocalDate.of(2026, 1, 1);

  private static SpamFeatureSet of(String... words) {
    SpamFeatureSet features = new SpamFeatureSet();
    for (String word : words) {
      features.add(new SpamFeature(Kind.WORD, word));
    }
    return features;
  }

  private static SpamModel trained(SpamModel model, int mails, boolean isJunk, String... words) {
    SpamModel after = model;
    for (int i = 0; i < mails; i++) {
      after = after.trainedWith(TrainingSample.of(of(words), isJunk, DAY));
    }
    return after;
  }

  private static SpamModel trained() {
    return trained(
        trained(SpamModel.EMPTY, 10, true, "pills", "cheap", "now", "the"),
        10,
        false,
        "meeting",
        "minutes",
        "monday",
        "the");
  }

  @Test
  void classifiesSpamAndHamAndGivesReasons() {
    SpamVerdict junk = trained().classify(of("cheap", "pills", "now", "the", "unseen"));
    assertThat(junk.isJunk()).isTrue();
    assertThat(junk.reasons())
        .hasSize(3)
        .extracting(SpamVerdict.Reason::toString)
        .contains("the word 'pills' (in 10 junk and 0 good mails)");
    SpamVerdict good = trained().classify(of("meeting", "minutes", "monday", "pills"));
    assertThat(good.isJunk()).isFalse();
    assertThat(good.evidence()).isNegative();
  }

  /** Spam through a mailing list: the list's footer counts as a single ham feature. */
  @Test
  void featuresThatAlwaysOccurTogetherCountOnce() {
    String[] footer = IntStream.range(0, 30).mapToObj(n -> "footer" + n).toArray(String[]::new);
    String[] junk = IntStream.range(0, 30).mapToObj(n -> "pills" + n).toArray(String[]::new);
    SpamModel model = trained(SpamModel.EMPTY, 100, false, footer);
    for (int i = 0; i < junk.length; i++) {
      // Each word occurs less often than the footer, with varying counts.
      model = trained(model, 2 + i % 15, true, junk[i]);
    }
    String[] both = Stream.concat(Stream.of(footer), Stream.of(junk)).toArray(String[]::new);
    assertThat(model.classify(of(both)).isJunk()).isTrue();
    assertThat(model.classify(of(footer)).evidence()).isLessThan(-10);
  }

  @Test
  void classifiesNothingAsSpamWithLittleTraining() {
    SpamModel one = trained(SpamModel.EMPTY, 100, true, "pills", "cheap", "now");
    assertThat(one.classify(of("pills", "cheap", "now"))).isEqualTo(SpamVerdict.UNKNOWN);
    assertThat(trained().classify(of("never", "seen")).isJunk()).isFalse();
  }

  @Test
  void featureLookupWorksForAnyDistributionOfKeys() {
    Random random = new Random(16);
    for (int spread : new int[] {Integer.MAX_VALUE, 100_000, 50}) {
      int[] keys = random.ints(5_000, -spread, spread).sorted().distinct().toArray();
      FeatureCounts counts = FeatureCounts.ofOne(keys, true, 1);
      int[] wanted =
          IntStream.concat(
                  Arrays.stream(keys).flatMap(key -> IntStream.of(key - 1, key, key + 1)),
                  IntStream.of(Integer.MIN_VALUE, Integer.MAX_VALUE))
              .toArray();

      assertThat(counts.find(wanted))
          .isEqualTo(
              Arrays.stream(wanted)
                  .map(key -> Math.max(-1, Arrays.binarySearch(keys, key)))
                  .toArray());
    }
  }

  /** A feature absent from five ham messages may be in the sixth. */
  @Test
  void spamEvidenceIsWeakerWithFewHamSamples() {
    SpamModel few = trained(trained(SpamModel.EMPTY, 300, true, "dear"), 5, false, "meeting");
    SpamModel many = trained(few, 500, false, "meeting");
    assertThat(few.classify(of("dear")).evidence())
        .isPositive()
        .isLessThan(many.classify(of("dear")).evidence());
  }

  @Test
  void givesASpamSignalOnlyWithEnoughSamples() {
    SpamFeatureSet spam = of("cheap", "pills", "now");
    SpamModel many =
        trained(trained(trained(), 200, true, "pills", "cheap", "now"), 200, false, "meeting");
    assertThat(trained().classify(spam).isJunk()).isTrue();
    assertThat(trained().classify(spam).signal()).isEmpty();
    assertThat(many.classify(spam).signal()).isPresent();
    assertThat(many.classify(of("meeting")).signal()).isEmpty();
  }

  @Test
  void untrainsASample() {
    TrainingSample wrong = TrainingSample.of(of("meeting", "new"), true, DAY);
    SpamModel model = trained().trainedWith(wrong).trainedWith(wrong.reverted());
    assertThat(model.toBytes()).isEqualTo(trained().toBytes());
  }

  /** The stored form merges all training samples, whatever their layout in memory. */
  @Test
  void classifiesLikeItsStoredFormAfterEachSample() {
    Random dice = new Random(1);
    SpamModel model = SpamModel.EMPTY;
    SpamModel stored = SpamModel.EMPTY;
    for (int i = 0; i < 400; i++) {
      boolean isJunk = dice.nextBoolean();
      SpamFeatureSet features =
          of(
              dice.ints(30, 0, 3_000)
                  .mapToObj(n -> (isJunk && n % 3 == 0 ? "j" : "w") + n)
                  .toArray(String[]::new));
      SpamVerdict verdict = stored.classify(features);
      assertThat(model.classify(features)).isEqualTo(verdict);
      assertThat(model.restrictedTo(features.sortedKeys()).classify(features)).isEqualTo(verdict);

      TrainingSample sample = TrainingSample.of(features, isJunk, DAY.plusDays(i));
      for (TrainingSample next :
          i % 25 == 0 ? List.of(sample, sample.reverted()) : List.of(sample)) {
        model = model.trainedWith(next);
        stored = SpamModel.fromBytes(stored.trainedWith(next).toBytes());
      }
    }
    assertThat(model.toBytes()).isEqualTo(stored.toBytes());
  }

  @Test
  void forgetsTheOldestAndRarestFirst() {
    SpamModel model = trained(SpamModel.EMPTY, 40, true, "often");
    model = model.trainedWith(TrainingSample.of(of("once"), true, DAY));
    model = model.trainedWith(TrainingSample.of(of("late"), true, DAY.plusYears(2)));
    for (int i = 0; model.counts().find(new SpamFeature(Kind.WORD, "once").key())[0] >= 0; i++) {
      int first = i * 3_000;
      ImmutableIntArray many =
          ImmutableIntArray.copyOf(
              IntStream.range(first, first + 3_000)
                  .map(n -> new SpamFeature(Kind.WORD, "w" + n).key())
                  .sorted()
                  .distinct());
      model = model.trainedWith(new TrainingSample(many, false, false, DAY.plusYears(1)));
      assertThat(model.counts().size()).isLessThanOrEqualTo(FeatureCounts.MAX_FEATURES);
      assertThat(i).isLessThan(100);
    }
    assertThat(model.counts().find(new SpamFeature(Kind.WORD, "often").key())[0]).isNotNegative();
    assertThat(model.counts().find(new SpamFeature(Kind.WORD, "late").key())[0]).isNotNegative();
  }

  @Test
  void takesLessThanTwoMegabytesAfterAnyTraining() {
    FeatureCounts.Builder counts = new FeatureCounts.Builder(FeatureCounts.MAX_FEATURES);
    int most = Character.MAX_VALUE;
    for (int i = 0; i < FeatureCounts.MAX_FEATURES; i++) {
      counts.add(Integer.MIN_VALUE + i * 26_843, most, most, most);
    }
    SpamModel full = new SpamModel(50_000, 50_000, counts.build());

    assertThat(full.toBytes()).hasSizeLessThan(2_000_000);
    assertThat(SpamModel.fromBytes(full.toBytes()).toBytes()).isEqualTo(full.toBytes());
  }

  @Test
  void sampleCountsAreScaledDownAtTheirLimit() {
    SpamModel much = new SpamModel(50_000, 50_000, trained().counts());
    assertThat(trained(much, 1, true, "pills").spamCount()).isBetween(20_000, 50_000);
    assertThat(much.classify(of("pills")).isJunk()).isTrue();
  }

  @Test
  void serializesTrainingSamples() {
    TrainingSample sample = TrainingSample.of(of("a", "b", "c"), true, DAY).reverted();
    assertThat(TrainingSample.fromBytes(sample.toBytes())).isEqualTo(sample);
    assertThat(sample.toBytes()).hasSizeLessThan(30);
  }

  @Test
  void rejectsAMalformedOrNewerStoredModel() {
    byte[] newer = StoredJunk.Model.newBuilder().setVersion(2).build().toByteArray();
    byte[] uneven =
        StoredJunk.Model.newBuilder().setVersion(1).addKeyStep(7).addJunk(1).build().toByteArray();
    for (byte[] wrong : new byte[][] {{1, 2, 3}, {}, newer, uneven}) {
      assertThatThrownBy(() -> SpamModel.fromBytes(wrong))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  /** Feature ids are stored, so they must be stable across versions. */
  @Test
  void featureKeysAreStable() {
    assertThat(new SpamFeature(Kind.WORD, "pills").key()).isEqualTo(859_409_441);
    assertThat(SpamFeature.key(Kind.WORD, "no pills!".toCharArray(), 3, 8)).isEqualTo(859_409_441);
  }

  /** Values from chi-squared tables, for 2 * sum with 2 * count degrees of freedom. */
  @ParameterizedTest
  @CsvSource({"3, 1, 1.302883", "9.2103, 2, 2.990944", "0, 5, 0", "1000, 1000, 0.3047"})
  void combinesByFisher(double sum, int count, double surprise) {
    assertThat(FisherCombiner.significance(sum, count)).isCloseTo(surprise, within(0.001));
  }

  @Test
  void combinesAnyNumbers() {
    assertThat(FisherCombiner.significance(90_000, 4_000)).isFinite().isGreaterThan(30_000);
    assertThat(FisherCombiner.significance(1e-9, 4_000)).isZero();
  }
}
