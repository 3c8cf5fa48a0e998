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

  /** In place of a mailbox's number: the account's own. */
  public static final long ACCOUNT = 0;

  /** The longest value, in octets. */
  public static final int MAX_VALUE_LENGTH = 16 * 1024;

  /** Values of an account. */
  static final int MAX_VALUES = 1000;

  /** Names and values of an account, in octets. */
  static final int MAX_OCTETS = 256 * 1024;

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

  /** A mailbox's values by the names of their entries. */
  public SortedMap<String, ByteString> of(long mailbox) {
    return byMailbox.getOrDefault(mailbox, Collections.emptySortedMap());
  }

  /** Without those of mailboxes that are not there any more. */
  public MetadataAnnotations retainMailboxes(Set<Long> mailboxes) {
    SortedMap<Long, SortedMap<String, ByteString>> left = new TreeMap<>(byMailbox);
    left.keySet().removeIf(number -> number != ACCOUNT && !mailboxes.contains(number));
    return new MetadataAnnotations(left);
  }

  /** The same only if they exceed the limits, since a deleted folder may yet be undeleted. */
  public MetadataAnnotations makeRoom(Set<Long> mailboxes) {
    return isWithinLimits() ? this : retainMailboxes(mailboxes);
  }

  /** With other values of a mailbox; an entry without one goes. */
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

  /** Whether no entry can have this value. */
  public static boolean isTooLong(ByteString value) {
    return value.size() > MAX_VALUE_LENGTH;
  }

  /** Whether an account may have so many. */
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
