package dev.staffetta.load;

import dev.staffetta.exchanger.ExchangerBehavior;
import dev.staffetta.exchanger.ExchangerListener;
import dev.staffetta.exchanger.MailExchanger;
import dev.staffetta.exchanger.ReceivedMessage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Destination domains whose servers accept and count all mail. */
public final class SinkDestinations implements ExchangerListener, AutoCloseable {
  private final Map<String, MailExchanger> exchangers = new LinkedHashMap<>();
  private final Set<String> recipients = ConcurrentHashMap.newKeySet();
  private final AtomicInteger copies = new AtomicInteger();
  private final AtomicInteger signedCopies = new AtomicInteger();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong lastNanos = new AtomicLong();

  public SinkDestinations(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      String domain = "d" + i + ".test";
      exchangers.put(domain, MailExchanger.open(domain, ExchangerBehavior.TAKES_ALL, this));
    }
  }

  public Map<String, Integer> ports() {
    Map<String, Integer> ports = new LinkedHashMap<>();
    exchangers.forEach((domain, exchanger) -> ports.put(domain, exchanger.port()));
    return ports;
  }

  /** A unique recipient for a message number, round-robin over the destinations. */
  public String recipient(int number) {
    return "r" + number + "@d" + number % exchangers.size() + ".test";
  }

  @Override
  public void connected(MailExchanger exchanger) {
    connections.incrementAndGet();
  }

  @Override
  public void arrived(MailExchanger exchanger, ReceivedMessage arrival) {
    copies.incrementAndGet();
    if (arrival.text().contains("DKIM-Signature:")) {
      signedCopies.incrementAndGet();
    }
    if (recipients.addAll(arrival.recipients())) {
      lastNanos.accumulateAndGet(arrival.nanos(), Math::max);
    }
  }

  /** The number of distinct recipients that received mail. */
  public int reached() {
    return recipients.size();
  }

  int copies() {
    return copies.get();
  }

  public int signedCopies() {
    return signedCopies.get();
  }

  int connections() {
    return connections.get();
  }

  /** When the last of them was reached, by {@link System#nanoTime}. */
  long lastNanos() {
    return lastNanos.get();
  }

  void forgetAll() {
    recipients.clear();
    copies.set(0);
    signedCopies.set(0);
    connections.set(0);
    lastNanos.set(0);
  }

  @Override
  public void close() {
    exchangers.values().forEach(MailExchanger::close);
  }
}
