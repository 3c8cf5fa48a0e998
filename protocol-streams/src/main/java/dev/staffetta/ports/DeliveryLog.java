package dev.staffetta.ports;

import dev.staffetta.model.DeliveryEvent;

/** Takes note of each delivery and refusal, for the log and for {@link MailTrace}. */
@FunctionalInterface
public interface DeliveryLog {
  /** Notes nothing. */
  DeliveryLog NONE = event -> {};

  /** Returns at once, on any thread. Events may be dropped under overload. */
  void record(DeliveryEvent event);
}
