package dev.staffetta.store.erasure;

import static dev.staffetta.system.RunningMailSystem.await;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyOwner;
import dev.staffetta.store.keys.KeyPartitioner;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Gives a domain or an account keys in each family that the core erases, from its declaration. */
public record PlantedKeys(Store store, String owner) {
  /** Far ahead as milliseconds and as seconds, so that no job finds a planted key due. */
  private static final long NEVER = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

  /** The families of accounts and addresses whose comments also name domains. */
  private static final Set<KeyFamily> ALSO_OF_DOMAINS =
      EnumSet.of(
          KeyFamily.SPAM_POOL,
          KeyFamily.SPAM_POOL_DUE,
          KeyFamily.ALIAS_INDEX,
          KeyFamily.UNDELETE_TASK);

  Set<KeyFamily> families(KeyFamily.Erasure policy) {
    Set<KeyFamily> families = families();
    families.removeIf(family -> family.erasure() != policy);
    return families;
  }

  Set<KeyFamily> families() {
    return familiesOf(owner);
  }

  public static Set<KeyFamily> familiesOf(String owner) {
    Set<KeyFamily> families = EnumSet.allOf(KeyFamily.class);
    families.removeIf(family -> !isErasedByTheCore(family) || !hasKeysOf(owner, family));
    return families;
  }

  static boolean isErasedByTheCore(KeyFamily family) {
    return family.erasure() == KeyFamily.Erasure.DELETE
        || family.erasure() == KeyFamily.Erasure.EXPIRE;
  }

  PlantedKeys plant() {
    return plant(1);
  }

  PlantedKeys plant(int keysPerGroup) {
    Map<Integer, WriteBatch.Builder> batches = new HashMap<>();
    for (KeyFamily family : families()) {
      for (byte[] key : keys(family, keysPerGroup)) {
        batches
            .computeIfAbsent(partitionOf(key), first -> WriteBatch.builder())
            .put(key, Longs.toByteArray(NEVER));
      }
    }
    batches.forEach((partition, batch) -> await(store.write(partition, batch.build())));
    return this;
  }

  /** Plants one key, whose value ends with a marker. Works on any node. */
  public void plantMarker(KeyFamily family, String marker) {
    byte[] key = keys(family, 1).get(0);
    byte[] value =
        Bytes.concat(Longs.toByteArray(NEVER), marker.getBytes(StandardCharsets.US_ASCII));
    await(store.writeAtLeader(partitionOf(key), WriteBatch.builder().put(key, value).build()));
  }

  Set<KeyFamily> remaining() {
    return remaining(1);
  }

  /** The families that still have one of the planted keys. */
  Set<KeyFamily> remaining(int keysPerGroup) {
    Set<KeyFamily> families = families();
    families.removeIf(family -> keys(family, keysPerGroup).stream().noneMatch(this::exists));
    return families;
  }

  private static boolean hasKeysOf(String owner, KeyFamily family) {
    KeyOwner.Kind kind = family.owner().kind();
    return owner.contains("@")
        ? kind == KeyOwner.Kind.ACCOUNT || kind == KeyOwner.Kind.ENTITY
        : kind == KeyOwner.Kind.DOMAIN || ALSO_OF_DOMAINS.contains(family);
  }

  private List<byte[]> keys(KeyFamily family, int keysPerGroup) {
    if (family == KeyFamily.OIDC_DOMAIN || family == KeyFamily.DNS_STATUS) {
      return List.of(beforeName(family, 0).utf8(owner).build());
    }
    String name =
        family.owner().kind() == KeyOwner.Kind.ENTITY ? "Mailbox|" + owner + "/77" : owner;
    List<byte[]> keys = new ArrayList<>();
    for (int group = 0; group < 2; group++) {
      for (int i = 0; i < keysPerGroup; i++) {
        keys.add(beforeName(family, group).text(name).text("~planted" + i).build());
      }
    }
    return keys;
  }

  private static KeyBuilder beforeName(KeyFamily family, int group) {
    KeyBuilder key =
        family
            .key()
            .bytes(Arrays.copyOf(Longs.toByteArray(NEVER + group), family.owner().offset() - 1));
    return family.owner().followsText() ? key.text("~group" + group) : key;
  }

  private boolean exists(byte[] key) {
    return store.reader(partitionOf(key)).get(key).isPresent();
  }

  private int partitionOf(byte[] key) {
    return KeyPartitioner.partitionOf(key, store.layout()).orElseThrow();
  }
}
