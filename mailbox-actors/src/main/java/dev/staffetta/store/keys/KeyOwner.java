package dev.staffetta.store.keys;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Tells from a key which partition it belongs to. Splits and restores rely on this, so every kind
 * of key that belongs to an account, a domain or an entity must be listed here. Contents and the
 * relay queue name no owner; they belong to whichever partition has them.
 */
public final class KeyOwner {
  /** How the owner is written in a key. */
  private enum Naming {
    NONE,
    /** The key is always in partition 0. */
    FIRST_PARTITION,
    /** An account's key, an address or a domain. */
    NAME,
    PERSISTENCE_ID,
    /** A domain, or an address in it. */
    DOMAIN
  }

  private static final int AFTER_TIME = 1 + Long.BYTES;
  private static final int AFTER_CONTENT_ID = 1 + 2 * Long.BYTES;

  private KeyOwner() {}

  private static Naming naming(int prefix) {
    return switch (prefix) {
      case 0x10, 0x11, 0x20, 0x21, 0x22, 0x32, 0x50, 0x70, 0x98 -> Naming.PERSISTENCE_ID;
      case 0x36, 0x60, 0x61, 0x62, 0x66, 0x67, 0x71, 0x80, 0x81, 0x82, 0x90, 0x91 -> Naming.NAME;
      case 0xA2, 0xD0, 0xD1, 0xD2, 0xD3 -> Naming.NAME;
      case 0x64 -> Naming.DOMAIN;
      case 0x63, 0xA0, 0xA1, 0xA3, 0xA4, 0xB0 -> Naming.FIRST_PARTITION;
      default -> Naming.NONE;
    };
  }

  /** Where the owner begins. It ends at a zero byte, or with the key. */
  private static int ownerStart(byte[] key) {
    return switch (Byte.toUnsignedInt(key[0])) {
      case 0x32, 0x36 -> AFTER_CONTENT_ID;
      case 0x81, 0x91, 0xD3 -> AFTER_TIME;
      case 0x67 -> AFTER_TIME + 1;
      case 0x82 -> endOfText(key, 1) + 1;
      // The directory's counters are those of their partition.
      case 0x64 -> key.length > 1 && key[1] == '#' ? key.length : 2;
      default -> 1;
    };
  }

  /** Whether keys that begin with this byte have an owner. */
  public static boolean knows(int prefix) {
    return naming(prefix) != Naming.NONE;
  }

  /** The partition of a key; empty if it names no owner. */
  public static OptionalInt partitionOf(byte[] key, PartitionLayout layout) {
    if (key.length == 0) {
      return OptionalInt.empty();
    }
    return switch (naming(Byte.toUnsignedInt(key[0]))) {
      case NONE -> OptionalInt.empty();
      case FIRST_PARTITION -> OptionalInt.of(0);
      case NAME -> ofName(owner(key), layout);
      case DOMAIN -> ofName(owner(key).map(name -> after('@', name)), layout);
      case PERSISTENCE_ID ->
          owner(key).stream()
              .mapToInt(id -> ofEntity(id.substring(id.indexOf('|') + 1), layout))
              .findFirst();
    };
  }

  /** The partition of all keys in a range; empty unless its bounds name one owner. */
  public static OptionalInt partitionOf(KeyRange range, PartitionLayout layout) {
    byte[] from = range.from();
    byte[] to = range.to();
    if (from.length == 0 || !knows(Byte.toUnsignedInt(from[0]))) {
      return OptionalInt.empty();
    }
    int end = endOfText(from, ownerStart(from));
    boolean hasOneOwner =
        end < from.length
            && end < to.length
            && Arrays.equals(from, 0, end, to, 0, end)
            && (to[end] == 0 || (to[end] == 1 && to.length == end + 1));
    return hasOneOwner ? partitionOf(from, layout) : OptionalInt.empty();
  }

  /** The partition of an entity: that of its {@link #entityName}, or partition 3 for {@code #3}. */
  public static int ofEntity(String entityId, PartitionLayout layout) {
    return entityId.startsWith("#") && entityId.indexOf('@') < 0
        ? Integer.parseInt(entityId.substring(1))
        : layout.partitionOf(entityName(entityId));
  }

  /** An entity's id without a slash after the domain and what follows it. */
  public static String entityName(String entityId) {
    int at = entityId.lastIndexOf('@');
    int slash = entityId.indexOf('/', at + 1);
    return at < 0 || slash < 0 ? entityId : entityId.substring(0, slash);
  }

  /** The key that counts this one among its partition's domains or accounts, if there is one. */
  public static Optional<byte[]> counterOf(byte[] key) {
    return key.length > 2 && key[0] == 0x64 && (key[1] == 'D' || key[1] == 'A')
        ? Optional.of(new byte[] {key[0], '#', key[1]})
        : Optional.empty();
  }

  private static OptionalInt ofName(Optional<String> name, PartitionLayout layout) {
    return name.isPresent() ? OptionalInt.of(layout.partitionOf(name.get())) : OptionalInt.empty();
  }

  private static String after(char separator, String text) {
    return text.substring(text.lastIndexOf(separator) + 1);
  }

  private static Optional<String> owner(byte[] key) {
    int start = ownerStart(key);
    return start < key.length
        ? Optional.of(new String(key, start, endOfText(key, start) - start, StandardCharsets.UTF_8))
        : Optional.empty();
  }

  private static int endOfText(byte[] key, int start) {
    int end = start;
    while (end < key.length && key[end] != 0) {
      end++;
    }
    return end;
  }
}
