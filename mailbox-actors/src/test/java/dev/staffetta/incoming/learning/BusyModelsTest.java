package dev.staffetta.incoming.learning;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.incoming.learning.ReaderMemoryChange.Unread;
import dev.staffetta.journal.ReplicaStates.Numbered;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** When a copy of a model is made, and for how long mail is judged by it. */
class BusyModelsTest {
  private static final String DOMAIN = "example.com";
  private static final Lesson JUNK =
      new Lesson(ImmutableIntArray.of(1), true, false, LocalDate.EPOCH);

  private final List<Reading> readings = new ArrayList<>();
  private boolean isReadable = true;
  private long nanos = Long.MAX_VALUE - 1_000;
  private final BusyModels models = new BusyModels(new Replicas(), () -> nanos);

  private record Reading(Numbered<Lessons> earlier, CompletableFuture<Numbered<Lessons>> found) {
    void findsOneMore(Optional<Unread> unread) {
      long next = earlier.sequenceNumber() + 1;
      found.complete(
          new Numbered<>(next, earlier.state().after(new ContentId(0, next), JUNK, unread)));
    }
  }

  private final class Replicas implements BusyModels.Replicas {
    @Override
    public boolean has(String memory) {
      return isReadable;
    }

    @Override
    public CompletionStage<Numbered<Lessons>> since(String memory, Numbered<Lessons> earlier) {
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
    want(DOMAIN, BusyModels.OFTEN);
    readings.get(0).findsOneMore(Optional.empty());
  }

  private Optional<Integer> junkMails() {
    return models.of(DOMAIN).map(JunkModel::junkMails);
  }

  @Test
  void whatIsWantedSeldomIsNotCopied() {
    want(DOMAIN, BusyModels.OFTEN - 1);
    pass(BusyModels.LATELY.plusSeconds(1));
    want(DOMAIN, BusyModels.OFTEN - 1);
    assertThat(readings).isEmpty();
  }

  @Test
  void aBusyOneIsReadOnceAndKeptUpToDateWithoutAGap() {
    copied();
    assertThat(junkMails()).hasValue(1);
    assertThat(readings).hasSize(1);

    pass(BusyModels.FRESH.minusSeconds(1));
    assertThat(junkMails()).hasValue(1);
    readings.get(1).findsOneMore(Optional.empty());
    pass(Duration.ofSeconds(2));
    assertThat(junkMails()).hasValue(2);
  }

  @Test
  void aCopyThatCannotBeRenewedIsNotUsedAnyMore() {
    copied();
    pass(BusyModels.FRESH);
    want(DOMAIN, 3);
    assertThat(readings).as("one at a time").hasSize(2);
    readings.get(1).found().completeExceptionally(new IllegalStateException("no leader"));
    want(DOMAIN, 3);
    assertThat(readings).as("not at each mail").hasSize(2);

    pass(BusyModels.FRESH);
    want(DOMAIN, 1);
    readings.get(2).findsOneMore(Optional.empty());
    assertThat(junkMails()).hasValue(2);
  }

  @Test
  void aCopyIsAsOldAsTheBeginningOfItsReading() {
    want(DOMAIN, BusyModels.OFTEN);
    pass(BusyModels.FRESH);
    readings.get(0).findsOneMore(Optional.empty());
    assertThat(junkMails()).isEmpty();
  }

  @Test
  void aMemoryThatHasMailToReadIsAsked() {
    want(DOMAIN, BusyModels.OFTEN);
    readings.get(0).findsOneMore(Optional.of(new Unread(Optional.empty())));
    assertThat(junkMails()).isEmpty();
  }

  @Test
  void withoutAReplicaThereIsNoCopy() {
    copied();
    isReadable = false;
    want(DOMAIN, 2 * BusyModels.OFTEN);
    assertThat(readings).hasSize(1);
  }

  @Test
  void noCopyIsThrownOutForAnotherWhileItIsUsed() {
    for (int i = 0; i <= BusyModels.MOST; i++) {
      want(i + "@example.com", BusyModels.OFTEN);
    }
    assertThat(readings).hasSize(BusyModels.MOST);
    pass(BusyModels.LATELY.plusSeconds(1));
    want(DOMAIN, BusyModels.OFTEN);
    assertThat(readings).hasSize(BusyModels.MOST + 1);
  }
}
