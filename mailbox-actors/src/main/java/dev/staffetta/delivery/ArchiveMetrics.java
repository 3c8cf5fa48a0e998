package dev.staffetta.delivery;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts what becomes of archive copies. Thread-safe. */
public final class ArchiveMetrics {
  private final Counter stored;
  private final Counter queued;
  private final Counter deferred;
  private final Counter failed;
  private final Counter withheld;

  public ArchiveMetrics(MeterRegistry meters) {
    this.stored = counter(meters, "stored");
    this.queued = counter(meters, "queued");
    this.deferred = counter(meters, "deferred");
    this.failed = counter(meters, "failed");
    this.withheld = counter(meters, "withheld");
  }

  void countStored() {
    stored.increment();
  }

  void countQueued() {
    queued.increment();
  }

  void countDeferral() {
    deferred.increment();
  }

  void countFailure() {
    failed.increment();
  }

  void countWithheld() {
    withheld.increment();
  }

  private static Counter counter(MeterRegistry meters, String result) {
    return Counter.builder("staffetta.archive.copies")
        .description("Archive copies of the domains' mail, by what became of them")
        .tag("result", result)
        .register(meters);
  }
}
