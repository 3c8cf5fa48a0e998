package dev.staffetta.sharding;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes values as protobuf messages. The manifest names the value and its format version, as
 * in {@code appended.1}. A released format stays readable forever: when a message must change its
 * meaning, a format with the next number is added for writing, and the old one is kept for reading.
 */
public abstract class VersionedSerializer extends SerializerWithStringManifest {
  private final int identifier;
  private final Map<Class<?>, VersionedCodec<?, ?>> byClass = new LinkedHashMap<>();
  private final Map<String, VersionedCodec<?, ?>> byManifest = new LinkedHashMap<>();

  /**
   * Creates a serializer.
   *
   * @param identifier stored with the bytes, so it must never change
   */
  protected VersionedSerializer(int identifier) {
    this.identifier = identifier;
  }

  /** Reads a value from the bytes of its protobuf message. */
  @FunctionalInterface
  public interface Decoder<T> {
    T decode(byte[] bytes) throws IOException;
  }

  /** How one class is written and read. */
  private record VersionedCodec<T, P extends MessageLite>(
      String manifest, Class<T> type, Function<T, P> write, Decoder<T> read) {
    byte[] bytes(Object value) {
      return write.apply(type.cast(value)).toByteArray();
    }
  }

  /** Registers a format. Of two formats for one class, the later one is used for writing. */
  protected final <T, P extends MessageLite> void registerCodec(
      String manifest, Class<T> type, Function<T, P> write, Parser<P> parser, Function<P, T> read) {
    registerCodec(manifest, type, write, bytes -> read.apply(parser.parseFrom(bytes)));
  }

  /** Registers a format that has its own decoder instead of the generated parser. */
  protected final <T, P extends MessageLite> void registerCodec(
      String manifest, Class<T> type, Function<T, P> write, Decoder<T> read) {
    VersionedCodec<T, P> codec = new VersionedCodec<>(manifest, type, write, read);
    byClass.put(type, codec);
    byManifest.put(manifest, codec);
  }

  /** The manifests of all readable formats. */
  final Set<String> manifests() {
    return Set.copyOf(byManifest.keySet());
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  @Override
  public final String manifest(Object value) {
    return codecFor(value).manifest();
  }

  @Override
  public final byte[] toBinary(Object value) {
    return codecFor(value).bytes(value);
  }

  @Override
  public final Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    VersionedCodec<?, ?> codec = byManifest.get(manifest);
    if (codec == null) {
      throw new NotSerializableException(
          "'" + manifest + "' is not of this version, which knows " + byManifest.keySet());
    }
    try {
      return codec.read().decode(bytes);
    } catch (IOException e) {
      throw new IllegalArgumentException("the bytes of '" + manifest + "' are damaged", e);
    }
  }

  private VersionedCodec<?, ?> codecFor(Object value) {
    VersionedCodec<?, ?> codec = byClass.get(value.getClass());
    if (codec == null) {
      throw new IllegalArgumentException(
          getClass().getSimpleName() + " does not write " + value.getClass());
    }
    return codec;
  }
}
