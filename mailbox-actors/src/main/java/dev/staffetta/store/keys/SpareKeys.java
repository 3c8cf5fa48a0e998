package dev.staffetta.store.keys;

/**
 * The keys with which the spare partitions stand in for one that has no quorum.
 *
 * <pre>
 * 6B  'V'  domain          in a spare: the domain's last recorded version (8, 8)
 * 6B  'C'  partition (4)   in a spare: it has all domains of that partition, as of this 'M'
 * 6B  'M'                  in any partition: how often a spare has missed a change of its domains
 * 6B  'H'                  in a spare: the last recorded revision of the held senders (8, 8)
 * 6B  'R'  domain          in a spare: the domain's recipients in an outage; see LimitTables
 * 6B  'B'                  in a spare: the status of backups while partition 0 had no quorum
 * </pre>
 *
 * <p>The values of 'V', 'C' and 'H' begin with a recovery epoch; see {@code DataVersion}.
 */
public final class SpareKeys {
  private SpareKeys() {}

  public static byte[] domainVersion(String domain) {
    return KeyFamily.SPARE.key().tag('V').utf8(domain).build();
  }

  public static byte[] complete(int partition) {
    return KeyFamily.SPARE.key().tag('C').int32(partition).build();
  }

  public static KeyRange allComplete() {
    return KeyFamily.SPARE.key().tag('C').range();
  }

  public static byte[] missedChanges() {
    return KeyFamily.SPARE.key().tag('M').build();
  }

  public static byte[] holdRevision() {
    return KeyFamily.SPARE.key().tag('H').build();
  }
}
