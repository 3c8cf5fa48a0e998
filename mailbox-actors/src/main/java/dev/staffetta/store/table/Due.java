package dev.staffetta.store.table;

import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import java.time.Instant;
import java.util.Arrays;

/** The key of a row of a {@link DueIndex}: when, and what is due. */
public record Due<S>(Instant time, S subject) {
  /** Declares a due index as a table. */
  public static <S, V> Table<Due<S>, V> table(
      String name, DueIndex index, KeyCodec<S> subjects, ValueCodec<V> values) {
    byte[] first = index.key(Instant.EPOCH).build();
    KeyCodec<Due<S>> keys =
        KeyCodec.of(
            (key, out) ->
                subjects.write(key.subject, out.bytes(withoutFamily(index.key(key.time)))),
            in -> new Due<>(index.time(in.wholeKey()), subjects.read(in.skip(first.length - 1))));
    return Table.of(name, KeyFamily.of(first).orElseThrow(), keys, values);
  }

  private static byte[] withoutFamily(KeyBuilder key) {
    byte[] bytes = key.build();
    return Arrays.copyOfRange(bytes, 1, bytes.length);
  }
}
