package dev.staffetta.wire;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The {@link Protocol} of a {@link TurnMachine}, whose effects execute themselves.
 *
 * @param <F> frames; the other parameters are the machine's
 */
public interface TurnProtocol<T extends SessionTurn<T, S, R, P>, S, F, R, P>
    extends Protocol<S, F, SessionInput<T>, R, Asked<T, P, ?>> {
  @Override
  TurnMachine<T, S, R, P> machine();

  /** What the effects of this connection are carried out with; see {@link #effects}. */
  P surroundings(Backchannel<SessionInput<T>> session);

  @Override
  default Function<Asked<T, P, ?>, CompletionStage<SessionInput<T>>> effects(
      Backchannel<SessionInput<T>> session) {
    P surroundings = surroundings(session);
    return asked -> asked.run(surroundings);
  }
}
