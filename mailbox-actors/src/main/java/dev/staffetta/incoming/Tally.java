package dev.staffetta.incoming;

import dev.staffetta.dnsbl.DnsLists;
import dev.staffetta.ports.Examiner.Judgement;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts the outcomes of inbound mail. */
final class Tally {
  private final Counter taken;
  private final Counter junk;
  private final Counter refused;
  private final Counter deferred;

  /**
   * @param lists of which it is told how many are of no use now
   */
  Tally(MeterRegistry meters, DnsLists lists) {
    this.taken = counter(meters, "taken");
    this.junk = counter(meters, "junk");
    this.refused = counter(meters, "refused");
    this.deferred = counter(meters, "deferred");
    Gauge.builder("staffetta.incoming.lists.aside", lists, DnsLists::setAside)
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

  void count(Judgement judgement) {
    (judgement.refusal().isPresent() ? refused : judgement.isJunk() ? junk : taken).increment();
  }
}
