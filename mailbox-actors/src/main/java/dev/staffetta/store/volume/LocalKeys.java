package dev.staffetta.store.volume;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys that a replica keeps for itself, within {@link StoreKeys#local}.
 *
 * <pre>
 * 02 01  chunk key               ChunkPointer
 * 02 02  volume (4) offset (4)   the same with the chunk's key: the live chunks of a volume
 * 02 03  volume (4)              VolumeStats
 * 02 04                          VolumeTail of the volume that applied chunks go to
 * 02 05                          present once no chunk is stored in LevelDB itself
 * 02 06                          log index up to which chunks were fetched ahead of the log
 * 02 07                          the scrubber's state
 * </pre>
 */
final class LocalKeys {
  private static final int POINTER = 1;
  private static final int LOCATION = 2;
  private static final int STATS = 3;
  private static final int PREFIX_BYTES = 2;

  private LocalKeys() {}

  static byte[] pointer(byte[] chunkKey) {
    return Bytes.concat(prefix(POINTER), chunkKey);
  }

  static KeyRange pointers(KeyRange chunks) {
    return new KeyRange(pointer(chunks.from()), pointer(chunks.to()));
  }

  /** The chunk key in a pointer's key. */
  static byte[] chunkKey(byte[] pointerKey) {
    return Arrays.copyOfRange(pointerKey, PREFIX_BYTES, pointerKey.length);
  }

  static byte[] location(ChunkPointer pointer) {
    return location(pointer.volume(), pointer.offset());
  }

  /** The live chunks of a volume from an offset on. */
  static KeyRange locations(int volume, int fromOffset) {
    return new KeyRange(location(volume, fromOffset), location(volume + 1, 0));
  }

  static byte[] stats(int volume) {
    return Bytes.concat(prefix(STATS), Ints.toByteArray(volume));
  }

  static KeyRange stats() {
    return KeyRange.beginningWith(prefix(STATS));
  }

  /** The volume in a key of {@link #stats(int)}. */
  static int volume(byte[] statsKey) {
    return ByteBuffer.wrap(statsKey).getInt(PREFIX_BYTES);
  }

  static byte[] tail() {
    return prefix(4);
  }

  static byte[] migrated() {
    return prefix(5);
  }

  static byte[] fetchedUpTo() {
    return prefix(6);
  }

  static byte[] scrubState() {
    return prefix(7);
  }

  private static byte[] location(int volume, int offset) {
    return Bytes.concat(prefix(LOCATION), Ints.toByteArray(volume), Ints.toByteArray(offset));
  }

  private static byte[] prefix(int kind) {
    return new byte[] {StoreKeys.local().from()[0], (byte) kind};
  }
}
