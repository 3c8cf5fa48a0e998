package dev.staffetta.wire;

/**
 * One input to a session: a frame, the result of an effect, or an event.
 *
 * @param <T> the turn of its protocol
 */
@FunctionalInterface
public interface SessionInput<T> {
  /** Does what is to be done on it. */
  void on(T turn);
}
