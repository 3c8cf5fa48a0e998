package dev.staffetta.imap.metadata;

import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * All annotations of an account, as stored. They are keyed by mailbox number, so they survive a
 * rename.
 *
 * @param byMailbox values by the names of their entries, by the numbers of mailboxes
 */
public record MetadataAnnotations(SortedMap<Long, SortedMap<String, ByteString>> byMailbox) {
  public static final AccountDataCodec<MetadataAnnotations> CODEC =
      AccountDataCodec.protobuf(AccountDataTypes.METADATA, StoredAnnotations.Annotations.parser())
          .map(MetadataAnnotations::fromProto, MetadataAnnotations::toProto);

  /** The pseudo mailbox number of the account's own (server) annotations. */
  public static final long ACCOUNT = 0;

  /** The longest value, in octets. */
  public static final int MAX_VALUE_LENGTH = 16 * 1024;

  /** The maximum number of values per account. */
  static final int MAX_VALUES = 1000;

  /** The maximum total size of an account's entry names and values. */
  public static final int MAX_OCTETS = 256 * 1024;

  public MetadataAnnotations {
    byMailbox = Collections.unmodifiableSortedMap(new TreeMap<>(byMailbox));
  }

  private static MetadataAnnotations fromProto(StoredAnnotations.Annotations stored) {
    SortedMap<Long, SortedMap<String, ByteString>> all = new TreeMap<>();
    for (StoredAnnotations.Mailbox mailbox : stored.getMailboxList()) {
      SortedMap<String, ByteString> entries = new TreeMap<>();
      mailbox
          .getEntryList()
          .forEach(
              entry ->
                  entries.put(
                      entry.getName(), ByteString.fromArrayUnsafe(entry.getValue().toByteArray())));
      all.put(mailbox.getNumber(), entries);
    }
    return new MetadataAnnotations(all);
  }

  private StoredAnnotations.Annotations toProto() {
    StoredAnnotations.Annotations.Builder all = StoredAnnotations.Annotations.newBuilder();
    byMailbox.forEach(
        (number, entries) -> {
          StoredAnnotations.Mailbox.Builder mailbox = all.addMailboxBuilder().setNumber(number);
          entries.forEach(
              (name, value) ->
                  mailbox
                      .addEntryBuilder()
                      .setName(name)
                      .setValue(UnsafeByteOperations.unsafeWrap(value.toArrayUnsafe())));
        });
    return all.build();
  }

  /** Returns a mailbox's values by entry name. */
  public SortedMap<String, ByteString> of(long mailbox) {
    return byMailbox.getOrDefault(mailbox, Collections.emptySortedMap());
  }

  /** Drops the annotations of all mailboxes except these, keeping the account's own. */
  public MetadataAnnotations retainMailboxes(Set<Long> mailboxes) {
    SortedMap<Long, SortedMap<String, ByteString>> retained = new TreeMap<>(byMailbox);
    retained.keySet().removeIf(number -> number != ACCOUNT && !mailboxes.contains(number));
    return new MetadataAnnotations(retained);
  }

  /**
   * Like {@link #retainMailboxes}, but only if the limits are exceeded, since a deleted folder may
   * still be restored.
   */
  public MetadataAnnotations makeRoom(Set<Long> mailboxes) {
    return isWithinLimits() ? this : retainMailboxes(mailboxes);
  }

  /** Returns a copy with some of a mailbox's entries changed; an empty value removes its entry. */
  public MetadataAnnotations with(long mailbox, Map<String, Optional<ByteString>> values) {
    SortedMap<String, ByteString> entries = new TreeMap<>(of(mailbox));
    values.forEach(
        (name, value) ->
            value.ifPresentOrElse(v -> entries.put(name, v), () -> entries.remove(name)));
    SortedMap<Long, SortedMap<String, ByteString>> all = new TreeMap<>(byMailbox);
    if (entries.isEmpty()) {
      all.remove(mailbox);
    } else {
      all.put(mailbox, Collections.unmodifiableSortedMap(entries));
    }
    return new MetadataAnnotations(all);
  }

  /** Whether a value exceeds {@link #MAX_VALUE_LENGTH}. */
  public static boolean isTooLong(ByteString value) {
    return value.size() > MAX_VALUE_LENGTH;
  }

  /** Whether the annotations are within the per-account limits on count and size. */
  public boolean isWithinLimits() {
    long octets = 0;
    int values = 0;
    for (SortedMap<String, ByteString> entries : byMailbox.values()) {
      values += entries.size();
      for (Map.Entry<String, ByteString> entry : entries.entrySet()) {
        octets += entry.getKey().length() + entry.getValue().size();
      }
    }
    return values <= MAX_VALUES && octets <= MAX_OCTETS;
  }
}
