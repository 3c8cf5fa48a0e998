package dev.staffetta.store.table;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The key of a row that ends with its domain: {@code domain 0, generation (8), prefix, name}. */
public record DomainKey(DomainGeneration generation, String name) {
  /**
   * Returns the layout of one table's keys.
   *
   * @param prefix tells the tables of a family apart
   */
  public static KeyCodec<DomainKey> codec(String prefix) {
    int prefixLength = prefix.getBytes(UTF_8).length;
    return KeyCodec.of(
        (key, out) ->
            out.text(key.generation.domain())
                .int64(key.generation.number())
                .utf8(prefix + key.name),
        in -> new DomainGeneration(in.text(), in.int64()).key(in.skip(prefixLength).utf8()));
  }
}
