package dev.staffetta.relay;

import java.util.concurrent.CompletionStage;

/** Sends delivery status notifications (DSNs) to the senders of outbound mail. */
public interface DsnSender {
  /**
   * Sends a report to those who asked for one; completes when it is durable, or when there is
   * nobody to tell. A repeat is known again and sends nothing.
   */
  CompletionStage<Void> send(DsnRequest report);
}
