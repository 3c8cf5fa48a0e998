package dev.staffetta.wire;

import java.util.List;

/**
 * The result of handling one input: the session's new state, replies and effects.
 *
 * @param state the session from now on
 * @param replies for the client, in order
 * @param effects what to ask of the ports; started in order after the replies are queued, each
 *     answer comes back as an input
 */
public record SessionStep<S, R, E>(S state, List<R> replies, List<E> effects) {
  public SessionStep {
    replies = List.copyOf(replies);
    effects = List.copyOf(effects);
  }

  /** Goes on in a state, with replies. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <S, R, E> SessionStep<S, R, E> reply(S state, R... replies) {
    return new SessionStep<>(state, List.of(replies), List.of());
  }

  /** Goes on in a state, with effects and no reply yet. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <S, R, E> SessionStep<S, R, E> run(S state, E... effects) {
    return new SessionStep<>(state, List.of(), List.of(effects));
  }
}
