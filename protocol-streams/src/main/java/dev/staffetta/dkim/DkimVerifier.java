package dev.staffetta.dkim;

import java.time.Instant;

/** Verifies the signatures of inbound messages and caches public keys. One instance per node. */
public final class DkimVerifier {
  private final DkimKeyResolver records;
  private final DkimPublicKeyCache keys = new DkimPublicKeyCache();

  /**
   * @param records where keys are asked for
   */
  public DkimVerifier(DkimKeyResolver records) {
    this.records = records;
  }

  /** Begins with a message; to be told its octets. */
  public DkimMessageVerifier start(Instant now) {
    return new DkimMessageVerifier(records, keys, now);
  }
}
