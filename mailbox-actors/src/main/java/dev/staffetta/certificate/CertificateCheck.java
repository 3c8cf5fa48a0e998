package dev.staffetta.certificate;

import dev.staffetta.journal.KeyChangingEvent.KeyChange;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyValueScan;
import java.time.Instant;

/**
 * An entry of the date index that says when a domain's certificate is to be looked at. It is stored
 * in the domain's partition, as a key of {@link KeyFamily#CERTIFICATE_CHECK} whose value is one
 * byte: the attempts.
 *
 * @param attempts how often a new domain's host names were found not to lead here
 */
public record CertificateCheck(Queue queue, Instant due, String domain, int attempts) {

  /**
   * The queues of checks. Each has its own share of the work, so that a bulk import delays no
   * renewal.
   */
  public enum Queue {
    /** The domain has a certificate. */
    RENEWAL(DueIndex.CERTIFICATE_RENEWAL),
    /** A client asked for one of its names, and there was no certificate. */
    REQUEST(DueIndex.CERTIFICATE_REQUEST),
    /** The domain is new. */
    DISCOVERY(DueIndex.CERTIFICATE_DISCOVERY);

    final DueIndex index;

    Queue(DueIndex index) {
      this.index = index;
    }
  }

  /** A check that is due at once; repeating it adds no second one. */
  public static CertificateCheck now(Queue queue, String domain) {
    return new CertificateCheck(queue, Instant.EPOCH, domain, 0);
  }

  public KeyChange put() {
    return KeyChange.put(key(), new byte[] {(byte) attempts});
  }

  public KeyChange delete() {
    return KeyChange.delete(key());
  }

  static CertificateCheck parse(Queue queue, KeyValueScan.Pair pair) {
    byte[] key = pair.key();
    return new CertificateCheck(
        queue, queue.index.time(key), queue.index.texts(key).get(0), pair.value()[0]);
  }

  private byte[] key() {
    return queue.index.key(due).utf8(domain).build();
  }
}
