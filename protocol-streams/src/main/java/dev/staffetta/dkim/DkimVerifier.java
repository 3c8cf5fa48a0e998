package dev.staffetta.dkim;

import java.time.Instant;

/** Verifies the signatures of inbound messages and caches public keys. One instance per node. */
public final class DkimVerifier {
  private final KeyRecords records;
  private final PublishedKeys keys = new PublishedKeys();

  /**
   * @param records where keys are asked for
   */
  public DkimVerifier(KeyRecords records) {
    this.records = records;
  }

  /** Begins with a message; to be told its octets. */
  public IncomingSignatures start(Instant now) {
    return new IncomingSignatures(records, keys, now);
  }
}
