package dev.staffetta.inbound;

import dev.staffetta.dnsbl.DnsListChecker;
import dev.staffetta.ports.InboundChecker.CheckResult;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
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
    Gauge.builder("staffetta.incoming.dnsbl.suspended", lists, DnsListChecker::suspendedCount)
        .description("DNS lists that are not queried because their answers are invalid")
        .register(meters);
    Gauge.builder("staffetta.incoming.lists.aside", lists, DnsListChecker::suspendedCount)
        .description("Deprecated: use staffetta_incoming_dnsbl_suspended")
        .register(meters);
  }

  private static Counter counter(MeterRegistry meters, String result) {
    Counter counter =
        Counter.builder("staffetta.incoming.messages")
            .description("Inbound messages, by the result of their checks")
            .tag("result", result)
            .register(meters);
    FunctionCounter.builder("staffetta.incoming.mails", counter, Counter::count)
        .description("Deprecated: use staffetta_incoming_messages_total")
        .tag("result", result)
        .register(meters);
    return counter;
  }

  /** One that has to come again, as its client behaves badly. */
  void countDeferred() {
    deferred.increment();
  }

  void count(CheckResult judgement) {
    (judgement.refusal().isPresent() ? refused : judgement.isJunk() ? junk : taken).increment();
  }
}
