package dev.staffetta.incoming;

import dev.staffetta.dnsbl.DnsListChecker;
import dev.staffetta.ports.InboundChecker.CheckResult;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts the outcomes of inbound mail. */
final class InboundMetrics {
  private final Counter taken;
  private final Counter junk;
  private final Counter refused;
  private final Counter deferred;

  /**
   * @param lists of which it is told how many are of no use now
   */
  InboundMetrics(MeterRegistry meters, DnsListChecker lists) {
    this.taken = counter(meters, "taken");
    this.junk = counter(meters, "junk");
    this.refused = counter(meters, "refused");
    this.deferred = counter(meters, "deferred");
    Gauge.builder("staffetta.incoming.lists.aside", lists, DnsListChecker::suspendedCount)
        .description("Lists in DNS that do not answer as lists do, and so are not asked")
        .register(meters);
  }

  private static Counter counter(MeterRegistry meters, String result) {
    return Counter.builder("staffetta.incoming.mails")
        .description("Mail from other servers, by what its judgement came to")
        .tag("result", result)
        .register(meters);
  }

  /** One that has to come again, as its client behaves badly. */
  void countDeferred() {
    deferred.increment();
  }

  void count(CheckResult judgement) {
    (judgement.refusal().isPresent() ? refused : judgement.isJunk() ? junk : taken).increment();
  }
}
