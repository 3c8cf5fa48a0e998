package dev.staffetta.inbound.spamtraining;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.inbound.spamtraining.SpamTrainingChange.TrainingQueued;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.ContentId;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.TrainingSample;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** When a spam model is cached, and how long the copy is used. */
class RemoteSpamModelCacheTest {
  private static final String DOMAIN = "example.com";
  private static final TrainingSample JUNK =
      new TrainingSample(ImmutableIntArray.of(1), true, false, LocalDate.EPOCH);

  private final List<Reading> readings = new ArrayList<>();
  private boolean isReadable = true;
  private long nanos = Long.MAX_VALUE - 1_000;
  private final MemoryBudget memory = new MemoryBudget(1000, Duration.ZERO);
  private final RemoteSpamModelCache models =
      new RemoteSpamModelCache(memory, new Replicas(), () -> nanos);

  private record Reading(
      VersionedState<SpamTrainingState> earlier,
      CompletableFuture<VersionedState<SpamTrainingState>> found) {
    void findsOneMore(Optional<TrainingQueued> unread) {
      long next = earlier.sequenceNumber() + 1;
      found.complete(
          new VersionedState<>(next, earlier.state().after(new ContentId(0, next), JUNK, unread)));
    }
  }

  private final class Replicas implements RemoteSpamModelCache.ModelSource {
    @Override
    public boolean has(String memory) {
      return isReadable;
    }

    @Override
    public CompletionStage<VersionedState<SpamTrainingState>> since(
        String memory, VersionedState<SpamTrainingState> earlier) {
      Reading reading = new Reading(earlier, new CompletableFuture<>());
      readings.add(reading);
      return reading.found();
    }
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private void want(String memory, int times) {
    for (int i = 0; i < times; i++) {
      assertThat(models.of(memory)).isEmpty();
    }
  }

  private void copied() {
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT);
    readings.get(0).findsOneMore(Optional.empty());
  }

  private Optional<Integer> junkMails() {
    return models.of(DOMAIN).map(SpamModel::spamCount);
  }

  @Test
  void whatIsWantedSeldomIsNotCopied() {
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT - 1);
    pass(RemoteSpamModelCache.ACTIVITY_WINDOW.plusSeconds(1));
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT - 1);
    assertThat(readings).isEmpty();
  }

  @Test
  void aBusyOneIsReadOnceAndKeptUpToDateWithoutAGap() {
    copied();
    assertThat(junkMails()).hasValue(1);
    assertThat(readings).hasSize(1);

    pass(RemoteSpamModelCache.MAX_STALENESS.minusSeconds(1));
    assertThat(junkMails()).hasValue(1);
    readings.get(1).findsOneMore(Optional.empty());
    pass(Duration.ofSeconds(2));
    assertThat(junkMails()).hasValue(2);
  }

  @Test
  void aCopyThatCannotBeRenewedIsNotUsedAnyMore() {
    copied();
    pass(RemoteSpamModelCache.MAX_STALENESS);
    want(DOMAIN, 3);
    assertThat(readings).as("one at a time").hasSize(2);
    readings.get(1).found().completeExceptionally(new IllegalStateException("no leader"));
    want(DOMAIN, 3);
    assertThat(readings).as("not at each mail").hasSize(2);

    pass(RemoteSpamModelCache.MAX_STALENESS);
    want(DOMAIN, 1);
    readings.get(2).findsOneMore(Optional.empty());
    assertThat(junkMails()).hasValue(2);
  }

  @Test
  void aCopyIsAsOldAsTheBeginningOfItsReading() {
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT);
    pass(RemoteSpamModelCache.MAX_STALENESS);
    readings.get(0).findsOneMore(Optional.empty());
    assertThat(junkMails()).isEmpty();
  }

  @Test
  void aMemoryThatHasMailToReadIsAsked() {
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT);
    readings.get(0).findsOneMore(Optional.of(new TrainingQueued(Optional.empty())));
    assertThat(junkMails()).isEmpty();
  }

  @Test
  void withoutAReplicaThereIsNoCopy() {
    copied();
    isReadable = false;
    want(DOMAIN, 2 * RemoteSpamModelCache.HOT_REQUEST_COUNT);
    assertThat(readings).hasSize(1);
  }

  @Test
  void noCopyIsThrownOutForAnotherWhileItIsUsed() {
    for (int i = 0; i <= RemoteSpamModelCache.MAX_MODELS; i++) {
      want(i + "@example.com", RemoteSpamModelCache.HOT_REQUEST_COUNT);
    }
    assertThat(readings).hasSize(RemoteSpamModelCache.MAX_MODELS);
    pass(RemoteSpamModelCache.ACTIVITY_WINDOW.plusSeconds(1));
    want(DOMAIN, RemoteSpamModelCache.HOT_REQUEST_COUNT);
    assertThat(readings).hasSize(RemoteSpamModelCache.MAX_MODELS + 1);
  }

  @Test
  void aCopyIsDroppedWhenMemoryIsShortAndIsNotReadAgainAtOnce() {
    copied();
    memory.charge(MemoryUse.SESSIONS, 1000);
    assertThat(junkMails()).isEmpty();
    assertThat(readings).hasSize(1);
  }
}
