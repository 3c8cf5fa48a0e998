package dev.staffetta.nemesis.relay;

import dev.staffetta.exchanger.ExchangerListener;
import dev.staffetta.exchanger.MailExchanger;
import dev.staffetta.exchanger.ReceivedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Records what clients and destinations observe. Thread-safe. */
final class RelayHistoryRecorder implements ExchangerListener {
  record Connected(String domain, long nanos) {}

  private final Queue<Submission> submissions = new ConcurrentLinkedQueue<>();
  private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
  private final Queue<Bounce> bounces = new ConcurrentLinkedQueue<>();
  private final Queue<Long> kills = new ConcurrentLinkedQueue<>();
  private final Queue<Connected> connections = new ConcurrentLinkedQueue<>();
  private final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
  private final AtomicInteger receivedCount = new AtomicInteger();
  private final int forgetEvery;

  /**
   * Creates a recorder.
   *
   * @param forgetEvery omits every Nth received message, to test the checker; 0 omits none
   */
  RelayHistoryRecorder(int forgetEvery) {
    this.forgetEvery = forgetEvery;
  }

  @Override
  public void connected(MailExchanger exchanger) {
    connections.add(new Connected(exchanger.domain(), System.nanoTime()));
  }

  @Override
  public void arrived(MailExchanger exchanger, ReceivedMessage arrival) {
    if (forgetEvery > 0 && receivedCount.incrementAndGet() % forgetEvery == 0) {
      return;
    }
    for (String recipient : arrival.recipients()) {
      receipts.add(
          new Receipt(
              recipient,
              arrival.nanos(),
              arrival.isAcknowledged(),
              recipient.endsWith("@" + exchanger.domain())
                  && RelayTestMessage.isWhole(recipient, arrival.text())));
    }
  }

  void submitted(Submission submission) {
    submissions.add(submission);
  }

  void bounced(Bounce bounce) {
    bounces.add(bounce);
  }

  void killed(long nanos) {
    kills.add(nanos);
  }

  void complain(String what) {
    anomalies.add(what);
  }

  List<String> complaints() {
    return new ArrayList<>(anomalies);
  }

  List<Connected> connections() {
    return new ArrayList<>(connections);
  }

  int submissions() {
    return submissions.size();
  }

  RelayHistory history() {
    return new RelayHistory(
        new ArrayList<>(submissions),
        new ArrayList<>(receipts),
        new ArrayList<>(bounces),
        new ArrayList<>(kills));
  }
}
