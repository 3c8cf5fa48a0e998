package dev.staffetta.exchanger;

import java.util.List;

/**
 * Decides an exchanger's replies; 421 closes the connection. Must be thread-safe, since each
 * connection has its own thread.
 */
public interface ExchangerBehavior {
  /** Accepts everything. */
  ExchangerBehavior TAKES_ALL = new ExchangerBehavior() {};

  default String greeting() {
    return "220 exchanger ESMTP";
  }

  default String mail() {
    return "250 2.1.0 ok";
  }

  default String recipient(String address) {
    return "250 2.1.5 ok";
  }

  /** Decides the outcome at the end of DATA. */
  default EndOfDataOutcome end(List<String> recipients) {
    return EndOfDataOutcome.TAKEN;
  }
}
