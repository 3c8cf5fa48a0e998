package dev.staffetta.sievefilter;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.metadata.MetadataAnnotations;
import dev.staffetta.imap.metadata.MetadataEntryNames;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Rights;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * The folders and annotations that one run of an account's scripts sees. A script cannot wait, so a
 * shared folder that it names is only noted; {@link SieveMailboxReader} then reads it, and the
 * script runs again. Used by one thread at a time.
 */
final class SieveMailboxes {
  private final AccountId account;
  private final FolderTree own;
  private final Map<AccountId, MetadataAnnotations> annotations;
  private final Optional<VisibleFolders> shared;

  /** The names in the namespace of other users for which {@link #shared} was read. */
  private final Set<String> read;

  private final Set<String> unread = new HashSet<>();

  SieveMailboxes(
      AccountId account, FolderTree own, Map<AccountId, MetadataAnnotations> annotations) {
    this(account, own, annotations, Optional.empty(), Set.of());
  }

  private SieveMailboxes(
      AccountId account,
      FolderTree own,
      Map<AccountId, MetadataAnnotations> annotations,
      Optional<VisibleFolders> shared,
      Set<String> read) {
    this.account = account;
    this.own = own;
    this.annotations = Map.copyOf(annotations);
    this.shared = shared;
    this.read = read;
  }

  FolderTree own() {
    return own;
  }

  /** RFC 5490 3.1. */
  boolean canFileInto(String name) {
    return SieveFolderNames.find(own, name).isPresent()
        || findShared(name).filter(SieveMailboxReader::allowsFiling).isPresent();
  }

  /**
   * As GETMETADATA would answer the account.
   *
   * @param mailbox empty: the server
   */
  Optional<ByteString> annotation(Optional<String> mailbox, String entry) {
    if (mailbox.isEmpty()) {
      return stored(account, MetadataAnnotations.ACCOUNT, entry);
    }
    Optional<FolderTree.Folder> folder =
        SieveFolderNames.find(own, mailbox.get()).map(name -> own.folders().get(name));
    if (folder.isEmpty()) {
      return findShared(mailbox.get())
          .filter(
              found ->
                  MetadataEntryNames.isShared(entry)
                      && found.rights().has(Rights.LOOKUP.plus(Rights.READ)))
          .flatMap(found -> stored(found.id().account(), found.id().number(), entry));
    }
    return entry.equals(MetadataEntryNames.SPECIAL_USE)
        ? folder.get().use().map(use -> ByteString.fromString(use.attribute()))
        : folder.get().mailbox().flatMap(id -> stored(account, id.number(), entry));
  }

  /** Whether the script has asked only about what was read. */
  boolean isComplete() {
    return unread.isEmpty();
  }

  /** All shared folders that this run and earlier ones have named. */
  List<String> sharedNames() {
    return Stream.concat(read.stream(), unread.stream()).toList();
  }

  /** For the next run, with what was read for {@link #sharedNames}. */
  SieveMailboxes with(VisibleFolders folders, Map<AccountId, MetadataAnnotations> ofOwners) {
    Map<AccountId, MetadataAnnotations> all = new HashMap<>(annotations);
    all.putAll(ofOwners);
    return new SieveMailboxes(account, own, all, Optional.of(folders), Set.copyOf(sharedNames()));
  }

  private Optional<FolderAccess> findShared(String name) {
    if (OtherUsersNamespace.contains(name) && !read.contains(name)) {
      unread.add(name);
    }
    return shared.filter(any -> read.contains(name)).flatMap(folders -> folders.find(name));
  }

  private Optional<ByteString> stored(AccountId owner, long mailbox, String entry) {
    return Optional.ofNullable(annotations.get(owner)).map(all -> all.of(mailbox).get(entry));
  }
}
