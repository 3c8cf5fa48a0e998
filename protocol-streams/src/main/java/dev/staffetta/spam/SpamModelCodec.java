package dev.staffetta.spam;

import com.google.common.primitives.ImmutableIntArray;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.LocalDate;
import java.util.Arrays;

/** Serializes models and training samples as defined in {@code junk_model.proto}. */
final class SpamModelCodec {
  private static final int VERSION = 1;

  private SpamModelCodec() {}

  static byte[] write(SpamModel model) {
    FeatureCounts counts = model.counts();
    StoredJunk.Model.Builder stored =
        StoredJunk.Model.newBuilder()
            .setVersion(VERSION)
            .setJunkMails(model.spamCount())
            .setGoodMails(model.hamCount());
    for (int i = 0; i < counts.size(); i++) {
      stored
          .addKeyStep(i == 0 ? counts.key(0) : counts.key(i) - counts.key(i - 1))
          .addJunk(counts.junk(i))
          .addGood(counts.good(i))
          .addDay(counts.day(i));
    }
    return stored.build().toByteArray();
  }

  static SpamModel readModel(byte[] bytes) {
    StoredJunk.Model stored = parseModel(bytes);
    int[] keys = new int[stored.getKeyStepCount()];
    FeatureCounts.Builder counts = new FeatureCounts.Builder(keys.length);
    int key = 0;
    for (int i = 0; i < keys.length; i++) {
      key += stored.getKeyStep(i);
      keys[i] = key;
      counts.add(key, stored.getJunk(i), stored.getGood(i), stored.getDay(i));
    }
    requireAscending(keys);
    return new SpamModel(stored.getJunkMails(), stored.getGoodMails(), counts.build());
  }

  /** Reads only the counts of the given features, whose keys must be ascending. */
  static SpamModel readModel(byte[] bytes, ImmutableIntArray wanted) {
    StoredJunk.Model stored = parseModel(bytes);
    FeatureCounts.Builder counts = new FeatureCounts.Builder(wanted.length());
    int size = stored.getKeyStepCount();
    int key = 0;
    int next = 0;
    for (int i = 0; i < size && next < wanted.length(); i++) {
      key += stored.getKeyStep(i);
      while (next < wanted.length() && wanted.get(next) <= key) {
        if (wanted.get(next++) == key) {
          counts.add(key, stored.getJunk(i), stored.getGood(i), stored.getDay(i));
        }
      }
    }
    return new SpamModel(stored.getJunkMails(), stored.getGoodMails(), counts.build());
  }

  private static StoredJunk.Model parseModel(byte[] bytes) {
    try {
      StoredJunk.Model stored = StoredJunk.Model.parseFrom(bytes);
      int size = stored.getKeyStepCount();
      requireVersion(stored.getVersion());
      if (stored.getJunkCount() != size
          || stored.getGoodCount() != size
          || stored.getDayCount() != size) {
        throw new IllegalArgumentException("the spam model has columns of different lengths");
      }
      return stored;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("cannot decode the spam model", e);
    }
  }

  static byte[] write(TrainingSample sample) {
    StoredJunk.Lesson.Builder stored =
        StoredJunk.Lesson.newBuilder()
            .setVersion(VERSION)
            .setIsJunk(sample.isJunk())
            .setIsTakenBack(sample.isTakenBack())
            .setDay((int) sample.day().toEpochDay());
    sample.features().forEach(stored::addKey);
    return stored.build().toByteArray();
  }

  static TrainingSample readSample(byte[] bytes) {
    try {
      StoredJunk.Lesson stored = StoredJunk.Lesson.parseFrom(bytes);
      requireVersion(stored.getVersion());
      int[] keys = new int[stored.getKeyCount()];
      Arrays.setAll(keys, stored::getKey);
      requireAscending(keys);
      return new TrainingSample(
          ImmutableIntArray.copyOf(keys),
          stored.getIsJunk(),
          stored.getIsTakenBack(),
          LocalDate.ofEpochDay(stored.getDay()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("cannot decode the spam training sample", e);
    }
  }

  private static void requireVersion(int version) {
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "the spam training data has version " + version + "; this release supports " + VERSION);
    }
  }

  private static void requireAscending(int[] keys) {
    for (int i = 1; i < keys.length; i++) {
      if (keys[i - 1] >= keys[i]) {
        throw new IllegalArgumentException("the features of the spam model are not sorted");
      }
    }
  }
}
