package dev.staffetta.migrate;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Converts the records of frames and manifests to and from JSON. */
public final class MigrationJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private MigrationJson() {}

  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a value.
   *
   * @throws IllegalArgumentException if it is not JSON of that type
   */
  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return Optional.ofNullable(MAPPER.readValue(json, type))
          .orElseThrow(() -> new IOException("null"));
    } catch (IOException e) {
      throw new IllegalArgumentException("malformed JSON for " + type.getSimpleName(), e);
    }
  }

  /** The elements of a JSON array, as they arrive. */
  public static <T> MappingIterator<T> readAll(InputStream json, Class<T> type) throws IOException {
    return MAPPER.readerFor(type).readValues(json);
  }
}
