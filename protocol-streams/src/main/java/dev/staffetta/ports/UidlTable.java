package dev.staffetta.ports;

import java.util.Optional;

/**
 * The imported POP3 unique-ids of a view's messages. No two are equal. Holds reserved memory until
 * it is closed.
 */
public interface UidlTable extends AutoCloseable {
  UidlTable EMPTY = uid -> Optional.empty();

  Optional<String> find(long uid);

  @Override
  default void close() {}
}
