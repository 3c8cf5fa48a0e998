package dev.staffetta.store.link;

/**
 * Supplies a node's credentials and trust for mutual TLS with its peers. Consulted for each new
 * connection, so that certificates can be renewed without a restart.
 */
public interface TransportSecurity {
  /** The current credentials. Must not block. */
  LinkTls.Identity identity();
}
