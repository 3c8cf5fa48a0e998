package dev.staffetta.exchanger;

import java.util.List;

/**
 * A message that an exchanger keeps.
 *
 * @param recipients that it accepted
 * @param text the whole message as it came, dots removed, as ISO 8859-1
 * @param nanos when its final dot arrived, by {@link System#nanoTime}. The sender was alive then,
 *     which it need not be when a slow exchanger answers
 * @param isAcknowledged whether the 250 was written, as far as the operating system tells
 */
public record ReceivedMessage(
    List<String> recipients, String text, long nanos, boolean isAcknowledged) {
  public ReceivedMessage {
    recipients = List.copyOf(recipients);
  }
}
