package dev.staffetta.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupCommitSchedulerTest {
  private final List<String> sent = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private double load = 1;
  private long nanos;
  private final GroupCommitScheduler scheduler =
      new GroupCommitScheduler(Runnable::run, timers::add, () -> load, () -> nanos);

  private void write(String partition) {
    scheduler.withNextRound(() -> sent.add(partition));
    scheduler.onWriteQueued();
  }

  /** Simulates this many concurrent writers, for long enough that the scheduler adapts. */
  private void writeLately(int writers) {
    for (int look = 0; look < 3; look++) {
      nanos += GroupCommitScheduler.LOAD_CHECK_INTERVAL.toNanos();
      for (int i = 0; i < writers; i++) {
        write("earlier");
      }
      passLongest();
      for (int i = 0; i < writers; i++) {
        scheduler.onWriteCompleted();
      }
    }
    sent.clear();
  }

  private void passLongest() {
    List.copyOf(timers).forEach(Runnable::run);
    timers.clear();
  }

  @Test
  void writesOnABusyMachineAreGroupedUntilHalfTheWritersHaveArrived() {
    writeLately(6);

    write("a");
    write("b");
    assertThat(sent).isEmpty();

    write("c");
    assertThat(sent).containsExactly("a", "b", "c");
  }

  @Test
  void incompleteGroupIsCommittedOnceAfterTheTimeout() {
    writeLately(20);
    write("a");

    passLongest();
    passLongest();

    assertThat(sent).containsExactly("a");
  }

  @Test
  void timerOfACommittedGroupDoesNotFlushTheNextOne() {
    writeLately(4);
    write("a");
    write("b");
    write("c");

    timers.get(0).run();

    assertThat(sent).containsExactly("a", "b");
  }

  @Test
  void writesAreNotDelayedWhileTheCpuHasSpareCapacity() {
    writeLately(20);
    load = 0.6;
    writeLately(20);

    write("a");

    assertThat(sent).containsExactly("a");
  }

  @Test
  void singleWriterIsNeverDelayedEvenOnABusyMachine() {
    writeLately(20);
    writeLately(1);

    write("a");

    assertThat(sent).containsExactly("a");
  }

  @Test
  void firstWriteAfterAnIdlePeriodIsNotDelayed() {
    writeLately(20);
    nanos += 2 * GroupCommitScheduler.LOAD_CHECK_INTERVAL.toNanos();

    write("a");

    assertThat(sent).containsExactly("a");
  }
}
