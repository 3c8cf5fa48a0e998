package dev.staffetta.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Counts the replies of an SMTP service by reply code. There is one counter for each code that our
 * sessions use, about twenty.
 */
public final class SmtpReplyCounter {
  private static final int CODES = 1000;

  private final MeterRegistry registry;
  private final String service;

  /** By code, made when it is said for the first time. */
  private final AtomicReferenceArray<Counter> counters = new AtomicReferenceArray<>(CODES);

  /** None yet. */
  public SmtpReplyCounter(String service, MeterRegistry registry) {
    this.registry = registry;
    this.service = service;
  }

  /** A reply with this code was said. */
  public void count(int code) {
    Counter counter = counters.get(code);
    if (counter == null) {
      counter = counter(code);
      counters.set(code, counter);
    }
    counter.increment();
  }

  /** Two threads that make it both get the same one. */
  private Counter counter(int code) {
    return Counter.builder("staffetta.smtp.replies")
        .description("SMTP replies to clients, by code")
        .tag("service", service)
        .tag("code", Integer.toString(code))
        .register(registry);
  }
}
