package dev.staffetta.store.link;

/**
 * Supplies a node's credentials and trust for mutual TLS with its peers. Consulted for each new
 * connection, so that certificates can be renewed without a restart.
 */
public interface TransportSecurity {
  /** The current credentials. Must not block. */
  LinkTls.Identity identity();

  /**
   * Where the connections are registered, so that the owner can close those it no longer trusts.
   */
  default TlsConnections connections() {
    return new TlsConnections();
  }
}
