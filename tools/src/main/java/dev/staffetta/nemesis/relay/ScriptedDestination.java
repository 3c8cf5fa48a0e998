package dev.staffetta.nemesis.relay;

import dev.staffetta.exchanger.EndOfDataOutcome;
import dev.staffetta.exchanger.ExchangerBehavior;
import dev.staffetta.exchanger.MailExchanger;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

final class ScriptedDestination implements ExchangerBehavior, AutoCloseable {
  private static final long SLOWNESS_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final DestinationBehavior behavior;
  private final MailExchanger exchanger;
  private final AtomicInteger transactions = new AtomicInteger();
  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private volatile boolean isBusy;

  ScriptedDestination(int number, RelayHistoryRecorder record) throws IOException {
    this.behavior = DestinationBehavior.of(number);
    this.exchanger = MailExchanger.open(RelayTestMessage.domain(number), this, record);
  }

  /** The node setting that routes this domain's mail here. */
  String route() {
    return "staffetta.relay.routes.\"%s\" { host = \"127.0.0.1\", port = %d, tls = none }"
        .formatted(exchanger.domain(), exchanger.port());
  }

  String domain() {
    return exchanger.domain();
  }

  DestinationBehavior behavior() {
    return behavior;
  }

  /** Starts an outage, if this destination's behaviour has one. */
  void goAway() {
    isBusy = behavior == DestinationBehavior.BUSY;
    if (behavior == DestinationBehavior.AWAY) {
      exchanger.close();
    }
  }

  void comeBack() throws IOException {
    isBusy = false;
    if (behavior == DestinationBehavior.AWAY) {
      exchanger.reopen();
    }
  }

  @Override
  public String greeting() {
    return isBusy ? "421 4.3.2 too busy, come back later" : ExchangerBehavior.super.greeting();
  }

  @Override
  public String mail() {
    boolean breaksOff =
        behavior == DestinationBehavior.BREAKS_OFF && transactions.incrementAndGet() % 5 == 0;
    return breaksOff ? "421 4.3.0 have to go" : ExchangerBehavior.super.mail();
  }

  @Override
  public String recipient(String address) {
    if (behavior == DestinationBehavior.KNOWS_SOME && RelayTestMessage.isUnknown(address)) {
      return "550 5.1.1 nobody of that name";
    }
    boolean isNew = behavior == DestinationBehavior.GREYLISTS && seen.add(address);
    return isNew
        ? "450 4.7.1 greylisted, come back later"
        : ExchangerBehavior.super.recipient(address);
  }

  @Override
  public EndOfDataOutcome end(List<String> recipients) {
    return switch (behavior) {
      case DROPS, KEEPS_AND_DROPS -> {
        boolean drops = transactions.incrementAndGet() % 4 == 0;
        yield drops
            ? new EndOfDataOutcome(behavior == DestinationBehavior.KEEPS_AND_DROPS, "")
            : EndOfDataOutcome.TAKEN;
      }
      case SLOW -> {
        LockSupport.parkNanos(SLOWNESS_NANOS);
        yield EndOfDataOutcome.TAKEN;
      }
      case FULL -> new EndOfDataOutcome(false, "552 5.2.2 mailbox full");
      default -> EndOfDataOutcome.TAKEN;
    };
  }

  @Override
  public void close() {
    exchanger.close();
  }
}
