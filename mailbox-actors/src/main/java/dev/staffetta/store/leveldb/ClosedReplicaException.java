package dev.staffetta.store.leveldb;

import dev.staffetta.store.api.StoreException;

/** This node's replica is temporarily not open: it is being stopped, replaced or started. */
public final class ClosedReplicaException extends StoreException {
  private static final long serialVersionUID = 1L;

  public ClosedReplicaException(String message) {
    super(message);
  }
}
