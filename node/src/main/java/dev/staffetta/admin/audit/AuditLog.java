package dev.staffetta.admin.audit;

import com.google.common.primitives.Longs;
import dev.staffetta.admin.endpoint.AdminRecords;
import dev.staffetta.async.Stages;
import dev.staffetta.config.AdminSettings;
import dev.staffetta.model.Page;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The replicated audit log. Records are keyed oldest first, for pruning. One index for each domain
 * and one for {@link #ALL} list them newest first, for queries.
 */
final class AuditLog {
  /** The index of all records; no domain has this name. */
  static final String ALL = "*";

  private static final int PRUNED_PER_BATCH = 200;
  private static final byte[] COUNT_KEY = AdminRecords.key(KeyFamily.AUDIT, "n");

  private final AdminRecords records;
  private final AdminSettings.Audit limits;

  AuditLog(AdminRecords records, AdminSettings.Audit limits) {
    this.records = records;
    this.limits = limits;
  }

  /**
   * Adds the record of a request that is about to run. Never overwrites a record that already has
   * its result.
   */
  CompletionStage<Boolean> begin(AuditRecord record) {
    return records.write(put(record).requireAbsent(recordKey(record.position())).add(COUNT_KEY, 1));
  }

  /** Adds or replaces a record. Its domains must include those of the record that it replaces. */
  CompletionStage<Boolean> finish(AuditRecord record, boolean hasBegun) {
    if (hasBegun) {
      return records.write(put(record).requirePresent(recordKey(record.position())));
    }
    return begin(record)
        .thenCompose(
            isAdded -> isAdded ? CompletableFuture.completedStage(true) : finish(record, true));
  }

  /**
   * The newest records of the given indexes.
   *
   * @param since the earliest time, inclusive, by index
   * @param before a {@link AuditRecord#position}, exclusive
   */
  CompletionStage<Page<AuditRecord>> query(Map<String, Instant> since, String before, int limit) {
    return Stages.flatMap(
            since.keySet(), index -> positions(index, since.get(index), before, limit + 1))
        .thenCompose(
            found -> {
              List<String> newest =
                  found.stream().distinct().sorted(Comparator.reverseOrder()).toList();
              Page<byte[]> keys =
                  Page.of(newest, limit, position -> position).map(AuditLog::recordKey);
              return records
                  .get(keys.items(), AuditRecord.class)
                  .thenApply(items -> new Page<>(items, keys.next()));
            });
  }

  /** The position that separates the records before a time from those at or after it. */
  static String positionAt(Instant time) {
    return "%016x%016x".formatted(Math.max(0, time.toEpochMilli()), 0);
  }

  /**
   * Deletes records beyond the retention period or the maximum count. Runs only on the node that
   * does maintenance.
   */
  CompletionStage<Void> prune(Instant now) {
    if (!records.isMaintainedHere()) {
      return CompletableFuture.completedStage(null);
    }
    return records
        .get(List.of(COUNT_KEY))
        .thenApply(values -> values.get(0).map(Longs::fromByteArray).orElse(0L))
        .thenCompose(count -> obsolete(count - limits.maxRecords(), now.minus(limits.retention())))
        .thenCompose(
            obsolete ->
                obsolete.isEmpty()
                    ? CompletableFuture.completedStage(null)
                    : delete(obsolete).thenCompose(deleted -> prune(now)));
  }

  private CompletionStage<List<KeyValueScan.Pair>> obsolete(long excess, Instant cutoff) {
    KeyRange all = KeyRange.beginningWith(AdminRecords.key(KeyFamily.AUDIT, "r"));
    return excess > 0
        ? records.scan(all, (int) Math.min(excess, PRUNED_PER_BATCH))
        : records.scan(new KeyRange(all.from(), recordKey(positionAt(cutoff))), PRUNED_PER_BATCH);
  }

  private CompletionStage<Boolean> delete(List<KeyValueScan.Pair> obsolete) {
    WriteBatch.Builder batch = WriteBatch.builder().add(COUNT_KEY, -obsolete.size());
    for (KeyValueScan.Pair pair : obsolete) {
      batch.requirePresent(pair.key()).delete(pair.key());
      indexKeys(AdminRecords.decode(pair.value(), AuditRecord.class)).forEach(batch::delete);
    }
    return records.write(batch);
  }

  private CompletionStage<List<String>> positions(
      String index, Instant since, String before, int limit) {
    String earliest = positionAt(since);
    if (before.compareTo(earliest) <= 0) {
      return CompletableFuture.completedStage(List.of());
    }
    byte[] newest = indexKey(index, before);
    return records
        .scan(new KeyRange(newest, indexKey(index, earliest)).after(newest), limit)
        .thenApply(
            pairs ->
                pairs.stream().map(pair -> invert(AdminRecords.lastPart(pair.key()))).toList());
  }

  private static WriteBatch.Builder put(AuditRecord record) {
    WriteBatch.Builder batch = WriteBatch.builder();
    indexKeys(record).forEach(key -> batch.put(key, new byte[0]));
    return batch.put(recordKey(record.position()), AdminRecords.encode(record));
  }

  private static Stream<byte[]> indexKeys(AuditRecord record) {
    return Stream.concat(Stream.of(ALL), record.domains().stream())
        .map(index -> indexKey(index, record.position()));
  }

  private static byte[] recordKey(String position) {
    return AdminRecords.key(KeyFamily.AUDIT, "r", position);
  }

  private static byte[] indexKey(String index, String position) {
    return AdminRecords.key(KeyFamily.AUDIT, "i", index, invert(position));
  }

  /** Reverses the order of positions, since the store scans only upwards. */
  private static String invert(String position) {
    byte[] bytes = HexFormat.of().parseHex(position);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    return HexFormat.of().formatHex(bytes);
  }
}
