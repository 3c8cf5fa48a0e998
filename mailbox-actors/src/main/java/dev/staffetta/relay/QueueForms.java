package dev.staffetta.relay;

import dev.staffetta.sharding.ValueForms;

/** Serializes queue items between nodes in their stored format. Instantiated by Pekko. */
public final class QueueForms extends ValueForms {
  private static final long serialVersionUID = 1;

  public QueueForms() {
    bytes(QueueItem.class, ItemEncoding::bytes, ItemEncoding::read);
  }
}
