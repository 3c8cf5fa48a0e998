package dev.staffetta.store.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.google.common.primitives.Longs;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Converts between a table's values and their stored bytes. */
public final class ValueCodec<V> {
  /** Eight bytes, as {@link Transaction#add} keeps them. */
  public static final ValueCodec<Long> COUNTER = of(Longs::toByteArray, Longs::fromByteArray);

  /** Milliseconds since 1970, in eight bytes. */
  public static final ValueCodec<Instant> TIME =
      COUNTER.map(Instant::toEpochMilli, Instant::ofEpochMilli);

  /** UTF-8. An index whose keys say everything has the empty text as its value. */
  public static final ValueCodec<String> TEXT =
      of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));

  /** Ignores unknown fields, so that a later release can add some. */
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /** A conversion that may throw what parsers throw. */
  @FunctionalInterface
  public interface Conversion<A, B> {
    B apply(A input) throws IOException;
  }

  /** Reads a value with the help of its stored key. */
  @FunctionalInterface
  public interface Decoder<V> {
    /** Empty for a damaged row that is to count as having no value. */
    Optional<V> decode(byte[] key, byte[] value) throws IOException;
  }

  private final Conversion<V, byte[]> encoder;
  private final Decoder<V> decoder;

  private ValueCodec(Conversion<V, byte[]> encoder, Decoder<V> decoder) {
    this.encoder = encoder;
    this.decoder = decoder;
  }

  public static <V> ValueCodec<V> of(Conversion<V, byte[]> encoder, Conversion<byte[], V> decoder) {
    return new ValueCodec<>(encoder, (key, value) -> Optional.of(decoder.apply(value)));
  }

  /** For a value that repeats parts of its key, or that tolerates damage. */
  public static <V> ValueCodec<V> withDecoder(Conversion<V, byte[]> encoder, Decoder<V> decoder) {
    return new ValueCodec<>(encoder, decoder);
  }

  public static <V extends MessageLite> ValueCodec<V> protobuf(Parser<V> parser) {
    return of(MessageLite::toByteArray, parser::parseFrom);
  }

  /** For a record, whose components' names are then its stored format. */
  public static <V> ValueCodec<V> json(Class<V> type) {
    return of(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, type));
  }

  /** Returns the codec of a type that is stored as this one. */
  public <T> ValueCodec<T> map(Function<T, V> toStored, Function<V, T> fromStored) {
    return new ValueCodec<>(
        value -> encoder.apply(toStored.apply(value)),
        (key, value) -> decoder.decode(key, value).map(fromStored));
  }

  byte[] encode(V value, Table<?, V> table) {
    try {
      return encoder.apply(value);
    } catch (IOException e) {
      throw new UncheckedIOException("a row of the table " + table + " cannot be written", e);
    }
  }

  Optional<V> decode(byte[] key, byte[] value, Table<?, V> table) {
    try {
      return decoder.decode(key, value);
    } catch (IOException e) {
      throw new UncheckedIOException("a row of the table " + table + " cannot be read", e);
    }
  }
}
