package dev.staffetta.store.clock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.system.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockGuardTest {
  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final Duration MONTH = Duration.ofDays(30);

  @TempDir private Path directory;
  private final ManualClock wallClock = new ManualClock(START);
  private long nanos;
  private ClockGuard guard;

  @BeforeEach
  void open() {
    guard = ClockGuard.open(directory, wallClock, () -> nanos);
  }

  @Test
  void aSteadyClockAndSmallCorrectionsAreTrusted() {
    run(Duration.ofHours(3));
    wallClock.pass(Duration.ofSeconds(50));
    run(Duration.ofMinutes(1));
    wallClock.pass(Duration.ofSeconds(-50));
    assertTrusted();
  }

  @Test
  void forwardClockJumpIsDistrustedImmediately() {
    wallClock.pass(MONTH);
    assertThat(guard.earliest().instant()).isEqualTo(START);
    assertThat(guard.latest().instant()).isEqualTo(START.plus(MONTH));
    run(Duration.ofSeconds(45));
    wallClock.pass(MONTH.negated());
    assertTrusted();
  }

  @Test
  void afterAJumpBackPeriodsStartAtTheExpectedTime() {
    wallClock.pass(MONTH.negated());
    assertThat(guard.latest().instant()).isEqualTo(START);
    assertThat(guard.earliest().instant()).isEqualTo(wallClock.instant());
  }

  @Test
  void aJumpOfTheMonotonicClockTooCostsAtMostTwoHours() {
    wallClock.pass(MONTH);
    nanos += MONTH.toNanos();
    guard.update();
    assertThat(guard.earliest().instant()).isEqualTo(START.plus(Duration.ofHours(2)));
  }

  @Test
  void aJumpIsNoticedAcrossRestartsButADayOfDowntimeIsBelieved() {
    wallClock.pass(MONTH);
    open();
    run(Duration.ofSeconds(45));
    open();
    assertThat(guard.earliest().instant()).isEqualTo(START);
    wallClock.pass(MONTH.negated().plusHours(23));
    open();
    assertTrusted();
    wallClock.pass(Duration.ofHours(-2));
    open();
    assertThat(guard.lag()).isEqualTo(Duration.ofHours(2));
  }

  @Test
  void clockJumpIsAcceptedAfterPersistingForItsOwnDuration() {
    for (Duration jump : List.of(Duration.ofHours(30), Duration.ofHours(-30))) {
      wallClock.pass(jump);
      run(Duration.ofHours(29));
      open();
      assertThat(guard.lead()).isBetween(Duration.ZERO, Duration.ofMinutes(80));
      assertThat(guard.reading().hasJumped()).isTrue();
      run(Duration.ofMinutes(80));
      assertTrusted();
    }
  }

  @Test
  void anOperatorsConfirmationSurvivesARestart() {
    wallClock.pass(MONTH);
    guard.confirm();
    assertTrusted();
    open();
    assertTrusted();
  }

  @Test
  void trustedClocksOfOtherNodesConfirmAJumpAndClocksThatJumpedTooDoNot() {
    wallClock.pass(MONTH);
    ClockReading jumped = new ClockReading(wallClock.millis(), MONTH.toMillis(), true);
    guard.compareWith(List.of(jumped, jumped));
    assertThat(guard.lead()).isEqualTo(MONTH);
    guard.compareWith(List.of(trusted(wallClock.instant()), jumped, jumped));
    assertThat(guard.lead()).as("one new node among three").isEqualTo(MONTH);
    guard.compareWith(List.of(trusted(wallClock.instant()), trusted(START)));
    assertThat(guard.lead()).isEqualTo(MONTH);
    guard.compareWith(List.of(trusted(wallClock.instant()), jumped));
    assertTrusted();
  }

  @Test
  void aClockThatWasAlwaysWrongIsOutvoted() {
    Instant earlier = START.minus(MONTH);
    guard.compareWith(List.of(trusted(START), trusted(earlier)));
    assertTrusted();
    guard.compareWith(List.of(trusted(earlier)));
    assertThat(guard.earliest().instant()).isEqualTo(earlier);
  }

  @Test
  void aCorrectClockThatLostATieStillVotesAndWinsWithTheThirdNode() {
    ClockReading wrong = trusted(START.plus(MONTH));
    guard.compareWith(List.of(wrong));
    assertThat(guard.lag()).isEqualTo(MONTH);
    guard.compareWith(List.of());
    assertThat(guard.lag()).as("while nobody answers").isEqualTo(MONTH);
    guard.compareWith(List.of(wrong, guard.reading()));
    assertTrusted();
  }

  @Test
  void aCorrectionIsRecognisedAtOnceAfterDays() {
    for (Duration jump : List.of(MONTH, MONTH.negated())) {
      Instant right = wallClock.instant().plus(Duration.ofDays(2));
      wallClock.pass(jump);
      run(Duration.ofDays(2));
      assertThat(guard.latest().instant()).isAfterOrEqualTo(right);
      wallClock.pass(jump.negated());
      assertTrusted();
      guard.update();
    }
  }

  @Test
  void aDamagedFileDoesNotStopTheStart() throws IOException {
    Files.write(directory.resolve("clock"), new byte[] {0, (byte) 0xff});
    open();
    assertTrusted();
    assertThat(directory.resolve("clock")).hasContent(START + " 0");
  }

  private static ClockReading trusted(Instant time) {
    return new ClockReading(time.toEpochMilli(), 0, false);
  }

  private void run(Duration time) {
    Duration step = Duration.ofSeconds(15);
    for (long i = 0; i < time.dividedBy(step); i++) {
      wallClock.pass(step);
      nanos += step.toNanos();
      guard.update();
    }
  }

  private void assertTrusted() {
    assertThat(guard.earliest().instant()).isEqualTo(wallClock.instant());
    assertThat(guard.latest().instant()).isEqualTo(wallClock.instant());
  }
}
