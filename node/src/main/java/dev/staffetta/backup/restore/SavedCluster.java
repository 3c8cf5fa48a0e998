package dev.staffetta.backup.restore;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.MailboxTable;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.RecordTable;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.domain.SavedDomain;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.store.accountdata.AccountDataKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Finds domains and accounts in a backup, reading only the pages that hold them. Not thread-safe.
 */
final class SavedCluster {
  private static final int CACHED_PARTITIONS = 2;
  private static final int CACHED_DOMAINS = 64;

  private final BackupId id;
  private final Manifest manifest;
  private final PackReader packs;
  private final Map<Integer, Tables> cache = new HashMap<>();

  private final Cache<String, Optional<SavedDomain>> domains =
      CacheBuilder.newBuilder().maximumSize(CACHED_DOMAINS).build();

  /** The tables of one partition. */
  record Tables(RecordTable records, RecordTable contents, RecordTable mailboxes) {}

  SavedCluster(BackupId id, Manifest manifest, PackReader packs) {
    this.id = id;
    this.manifest = manifest;
    this.packs = packs;
  }

  SavedDomain domain(String name) {
    return findDomain(name).orElseThrow(() -> notFound("domain " + name));
  }

  /** The error for something that this backup lacks, and another may have. */
  BackupException notFound(String what) {
    return new BackupException(
        "backup %s has no %s; choose another backup with --at ('staffetta backup list' shows them)"
            .formatted(id, what));
  }

  Optional<SavedDomain> findDomain(String name) {
    return domains.asMap().computeIfAbsent(name, any -> SavedDomain.read(of(name).records(), name));
  }

  <T> T data(AccountId account, AccountDataCodec<T> codec) {
    return codec.decode(
        of(account.key())
            .records()
            .get(AccountDataKeys.of(account, codec))
            .map(ByteString::fromArrayUnsafe));
  }

  Optional<MailboxTable.AccountRow> account(AccountId id) {
    return of(id.key())
        .mailboxes()
        .get(MailboxTable.key(id))
        .map(row -> MailboxTable.parse(row, MailboxTable.AccountRow.class));
  }

  Optional<MailboxTable.FolderRow> folder(MailboxId id) {
    return of(id.account().key())
        .mailboxes()
        .get(MailboxTable.key(id))
        .map(row -> MailboxTable.parse(row, MailboxTable.FolderRow.class));
  }

  /** The partition of a domain, or of an account's key. */
  Tables of(String name) {
    int partition = Layouts.of(manifest).partitionOf(name);
    if (cache.size() >= CACHED_PARTITIONS && !cache.containsKey(partition)) {
      cache.clear();
    }
    return cache.computeIfAbsent(partition, this::load);
  }

  private Tables load(int partition) {
    PartitionIndex index =
        packs.readPage(manifest.getPartitions(partition), PartitionIndex.parser());
    return new Tables(
        RecordTable.of(packs, index.getRecordsList()),
        RecordTable.of(packs, index.getContentsList()),
        RecordTable.of(packs, index.getMailboxesList()));
  }
}
