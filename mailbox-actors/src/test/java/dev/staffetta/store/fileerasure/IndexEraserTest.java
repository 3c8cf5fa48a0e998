package dev.staffetta.store.fileerasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.store.api.ErasureSchedule;
import dev.staffetta.store.fileerasure.IndexEraser.Marks;
import dev.staffetta.store.proto.NodeErasure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IndexEraserTest {
  private static final long START = day(1000);

  private final List<Long> passes = new ArrayList<>();
  private final List<Boolean> requested = new ArrayList<>();
  private final NodeErasure.Builder report =
      NodeErasure.newBuilder().setIndexErasedBefore(START).setIndexPassBegan(START);
  private final IndexEraser eraser =
      new IndexEraser(new ErasureSchedule(Duration.ofDays(30)), this::erase, () -> false);

  @Test
  void passesContinueWhileOneMarkIsHeldBack() {
    for (int days = 0; days < 50; days++) {
      eraser.step(report, new Marks(START, true, START), START + day(days));
    }

    assertThat(passes).containsExactly(START + day(21), START + day(42));
    assertThat(requested).containsOnly(false);
    assertThat(report.getIndexErasedBefore()).isEqualTo(START);
  }

  @Test
  void aRequestRunsOnePassOnceAllMarksHaveSettled() {
    report.setRequest(START + 1);
    eraser.step(report, new Marks(START, false, START), START + 2);
    assertThat(passes).isEmpty();

    for (int step = 0; step < 5; step++) {
      eraser.step(report, new Marks(START, true, START), START + 3 + step);
    }

    assertThat(passes).containsExactly(START + 3);
    assertThat(requested).containsExactly(true);
  }

  @Test
  void aResumedPassProvesOnlyTheTimeWithWhichItBegan() {
    IndexEraser failingOnce =
        new IndexEraser(
            new ErasureSchedule(Duration.ofDays(30)),
            (pass, isRequested) ->
                erase(pass, isRequested).thenRun(() -> assertThat(passes).hasSize(2)),
            () -> false);
    failingOnce.step(report, new Marks(START + day(15), true, START), START + day(15));

    Marks later = new Marks(START + day(16), true, START);
    await().until(() -> failingOnce.step(report, later, START + day(16)).isEmpty());

    assertThat(passes).containsExactly(START + day(15), START + day(15));
    assertThat(report.getIndexErasedBefore()).isEqualTo(START + day(15));
  }

  private CompletableFuture<Void> erase(long pass, boolean isRequested) {
    requested.add(isRequested);
    passes.add(pass);
    return CompletableFuture.completedFuture(null);
  }

  private static long day(int number) {
    return Duration.ofDays(number).toMillis();
  }
}
