package dev.staffetta.store.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Converts between a table's values and their stored bytes. */
public final class ValueCodec<V> {
  /** Eight bytes, as {@link Transaction#add} keeps them. */
  public static final ValueCodec<Long> COUNTER = of(Longs::toByteArray, Longs::fromByteArray);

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

  private final Conversion<V, byte[]> encoder;
  private final Conversion<byte[], V> decoder;

  private ValueCodec(Conversion<V, byte[]> encoder, Conversion<byte[], V> decoder) {
    this.encoder = encoder;
    this.decoder = decoder;
  }

  public static <V> ValueCodec<V> of(Conversion<V, byte[]> encoder, Conversion<byte[], V> decoder) {
    return new ValueCodec<>(encoder, decoder);
  }

  /** For a record, whose components' names are then its stored format. */
  public static <V> ValueCodec<V> json(Class<V> type) {
    return of(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, type));
  }

  byte[] encode(V value, Table<?, V> table) {
    try {
      return encoder.apply(value);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a row of the table " + table, e);
    }
  }

  V decode(byte[] bytes, Table<?, V> table) {
    try {
      return decoder.apply(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a row of the table " + table, e);
    }
  }
}
