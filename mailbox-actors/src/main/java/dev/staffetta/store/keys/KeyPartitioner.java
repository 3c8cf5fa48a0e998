package dev.staffetta.store.keys;

import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/** Determines the partition of a key from its {@link KeyFamily}. */
public final class KeyPartitioner {
  private KeyPartitioner() {}

  /** The partition of a key; empty if the key belongs to whichever partition stores it. */
  public static OptionalInt partitionOf(byte[] key, PartitionLayout layout) {
    Optional<KeyFamily> family = KeyFamily.of(key);
    if (family.isEmpty()) {
      return OptionalInt.empty();
    }
    return switch (family.get().split()) {
      case FOLLOW_OWNER -> ofOwner(family.get().owner(), key, layout);
      case KEEP_IN_FIRST -> OptionalInt.of(0);
      case KEEP_IN_PARENT, COPY -> OptionalInt.empty();
    };
  }

  /** The partition of all keys in a range; empty unless its bounds name one owner. */
  public static OptionalInt partitionOf(KeyRange range, PartitionLayout layout) {
    byte[] from = range.from();
    byte[] to = range.to();
    int end = KeyFamily.of(from).map(family -> family.owner().end(from)).orElse(from.length);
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

  /** An entity's id without the suffix that begins with a slash after the domain. */
  public static String entityName(String entityId) {
    int at = entityId.lastIndexOf('@');
    int slash = entityId.indexOf('/', at + 1);
    return at < 0 || slash < 0 ? entityId : entityId.substring(0, slash);
  }

  private static OptionalInt ofOwner(KeyOwner owner, byte[] key, PartitionLayout layout) {
    return owner.nameIn(key).stream()
        .mapToInt(
            name ->
                owner.kind() == KeyOwner.Kind.ENTITY
                    ? ofEntity(name.substring(name.indexOf('|') + 1), layout)
                    : layout.partitionOf(name))
        .findFirst();
  }
}
