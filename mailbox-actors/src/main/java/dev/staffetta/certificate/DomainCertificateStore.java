package dev.staffetta.certificate;

import com.google.common.primitives.Longs;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.MergedScan;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The certificates of hosted domains and their open ACME orders, a key each in the domain's
 * partition, with the {@link CertificateCheck}s that say when to renew them. The previous release
 * knows neither, so they are used only once all nodes are upgraded. Thread-safe.
 */
public final class DomainCertificateStore {

  private static final String RENEWAL_TIME_ENTRY = "";

  /**
   * A domain has three host names, and for each at most a certificate, an order and its failures.
   */
  private static final int MAX_ENTRIES_PER_DOMAIN = 16;

  /** No check is scheduled further ahead than this. */
  private static final Duration SCHEDULING_HORIZON = Duration.ofDays(3);

  private final Store store;

  public DomainCertificateStore(Store store) {
    this.store = store;
  }

  /** A domain's entries whose names begin with a prefix, with all acknowledged changes. */
  public CompletionStage<SortedMap<String, String>> entries(String domain, String prefix) {
    return store
        .scanAtLeader(
            store.partitionOf(domain),
            KeyRange.beginningWith(key(domain, prefix)),
            MAX_ENTRIES_PER_DOMAIN)
        .thenApply(pairs -> byName(domain, pairs.iterator()));
  }

  /**
   * Like {@link #entries}, but from this node's replica if it has one, which may lag but needs no
   * quorum.
   */
  public CompletionStage<SortedMap<String, String>> nearestEntries(String domain, String prefix) {
    int partition = store.partitionOf(domain);
    if (!store.hasReplica(partition)) {
      return store
          .outages()
          .read(
              partition,
              () -> entries(domain, prefix),
              () ->
                  store
                      .outages()
                      .scanSurvivor(
                          partition,
                          KeyRange.beginningWith(key(domain, prefix)),
                          MAX_ENTRIES_PER_DOMAIN)
                      .thenApply(pairs -> byName(domain, pairs.iterator())));
    }
    return store.read(
        partition,
        replica -> {
          try (KeyValueScan scan = replica.scan(KeyRange.beginningWith(key(domain, prefix)))) {
            return byName(domain, scan);
          }
        });
  }

  public CompletionStage<Void> put(String domain, String name, String text) {
    return write(
        domain, WriteBatch.builder().put(key(domain, name), text.getBytes(StandardCharsets.UTF_8)));
  }

  public CompletionStage<Void> remove(String domain, String name) {
    return write(domain, WriteBatch.builder().markFreesSpace().delete(key(domain, name)));
  }

  /**
   * The checks of a queue that are due, earliest first, followed by those that a wrong clock
   * scheduled too far ahead.
   */
  public CompletionStage<List<CertificateCheck>> due(
      CertificateCheck.Queue queue, Instant now, int limit) {
    return first(queue, queue.index.before(now), limit)
        .thenCombine(
            first(queue, queue.index.from(now.plus(SCHEDULING_HORIZON)), limit),
            (due, misdated) ->
                Stream.concat(due.stream(), misdated.stream()).limit(limit).toList());
  }

  private CompletionStage<List<CertificateCheck>> first(
      CertificateCheck.Queue queue, KeyRange range, int limit) {
    return MergedScan.first(
            store::scanAtLeader,
            IntStream.range(0, store.partitions()).boxed().toList(),
            range,
            limit,
            limit)
        .thenApply(
            pairs -> pairs.stream().map(pair -> CertificateCheck.parse(queue, pair)).toList());
  }

  /** Adds a check. */
  public CompletionStage<Void> schedule(CertificateCheck check) {
    WriteBatch.Builder batch = WriteBatch.builder();
    check.put().writeTo(batch);
    return write(check.domain(), batch);
  }

  /**
   * Atomically replaces a check that was done by the next one. A domain has one renewal check at a
   * time.
   */
  public CompletionStage<Void> finish(CertificateCheck done, Optional<CertificateCheck> next) {
    String domain = done.domain();
    byte[] renewalTime = key(domain, RENEWAL_TIME_ENTRY);
    return store
        .getAtLeader(store.partitionOf(domain), List.of(renewalTime))
        .thenCompose(
            values -> {
              WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
              done.delete().writeTo(batch);
              values
                  .get(0)
                  .map(time -> Instant.ofEpochMilli(Longs.fromByteArray(time)))
                  .ifPresent(
                      time ->
                          new CertificateCheck(CertificateCheck.Queue.RENEWAL, time, domain, 0)
                              .delete()
                              .writeTo(batch));
              next.ifPresent(check -> check.put().writeTo(batch));
              next.filter(check -> check.queue() == CertificateCheck.Queue.RENEWAL)
                  .ifPresentOrElse(
                      check ->
                          batch.put(renewalTime, Longs.toByteArray(check.due().toEpochMilli())),
                      () -> batch.delete(renewalTime));
              return write(domain, batch);
            });
  }

  private CompletionStage<Void> write(String domain, WriteBatch.Builder batch) {
    return store.writeAtLeader(store.partitionOf(domain), batch.build());
  }

  private static SortedMap<String, String> byName(
      String domain, Iterator<KeyValueScan.Pair> pairs) {
    int start = key(domain, "").length;
    SortedMap<String, String> entries = new TreeMap<>();
    pairs.forEachRemaining(
        pair ->
            entries.put(
                new String(pair.key(), start, pair.key().length - start, StandardCharsets.UTF_8),
                new String(pair.value(), StandardCharsets.UTF_8)));
    entries.remove(RENEWAL_TIME_ENTRY);
    return entries;
  }

  private static byte[] key(String domain, String name) {
    return KeyFamily.CERTIFICATE.key().text(domain).utf8(name).build();
  }
}
