package dev.staffetta.certificate;

import dev.staffetta.journal.KeyChangingEvent.KeyChange;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * An entry of the date index that says when a domain's certificate is to be looked at. It is stored
 * in the domain's partition, as a key of {@link KeyFamily#CERTIFICATE_CHECK} whose value is one
 * byte: the attempts.
 *
 * @param attempts how often a new domain's host names were found not to lead here
 */
public record CertificateCheck(Queue queue, Instant due, String domain, int attempts) {

  private static final int NAME_START = 2 + Long.BYTES;

  /** Each has its own share of the work, so that a bulk import delays no renewal. */
  public enum Queue {
    /** The domain has a certificate. */
    RENEWAL('R'),
    /** A client asked for one of its names, and there was no certificate. */
    REQUEST('Q'),
    /** The domain is new. */
    DISCOVERY('D');

    private final byte tag;

    Queue(char tag) {
      this.tag = (byte) tag;
    }

    private KeyBuilder key() {
      return KeyFamily.CERTIFICATE_CHECK.key().tag(tag);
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

  static KeyRange dueBefore(Queue queue, Instant now) {
    return new KeyRange(queue.key().build(), new CertificateCheck(queue, now, "", 0).key());
  }

  static KeyRange dueFrom(Queue queue, Instant time) {
    return new KeyRange(new CertificateCheck(queue, time, "", 0).key(), queue.key().range().to());
  }

  static CertificateCheck parse(Queue queue, KeyValueScan.Pair pair) {
    byte[] key = pair.key();
    return new CertificateCheck(
        queue,
        Instant.ofEpochMilli(ByteBuffer.wrap(key).getLong(2)),
        new String(key, NAME_START, key.length - NAME_START, StandardCharsets.UTF_8),
        pair.value()[0]);
  }

  private byte[] key() {
    return queue.key().millis(due).utf8(domain).build();
  }
}
