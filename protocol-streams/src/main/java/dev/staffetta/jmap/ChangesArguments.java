package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.model.Refusal;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The standard arguments of every {@code /changes} method (RFC 8620 5.2).
 *
 * @param sinceState what the client has
 * @param maxChanges ids in the answer at most, 1 at least
 */
public record ChangesArguments(String sinceState, Optional<Long> maxChanges) {
  /** Reads the arguments. */
  public static ChangesArguments read(MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    Optional<Long> most = arguments.optionalUnsignedInt("maxChanges");
    if (most.filter(number -> number == 0).isPresent()) {
      throw JmapMethodException.invalidArgument("maxChanges", "must be greater than 0");
    }
    return new ChangesArguments(arguments.string("sinceState"), most);
  }

  /** Ids in the answer at most, where no more than {@code atOnce} are told. */
  public int limit(int atOnce) {
    return (int) Math.min(maxChanges.orElse((long) atOnce), atOnce);
  }

  /** Says {@link #cannotCalculate} where a port knows nothing of a state (any more). */
  public static <T> CompletionStage<T> orCannotCalculate(CompletionStage<T> changes) {
    return changes.exceptionally(
        failure -> {
          throw Refusal.of(failure).code() == Refusal.Code.NONEXISTENT
              ? cannotCalculate()
              : new CompletionException(failure);
        });
  }

  /** The client has to load all anew: nobody knows any more what has changed since. */
  public static JmapMethodException cannotCalculate() {
    return new JmapMethodException(
        "cannotCalculateChanges", "changes since this state cannot be calculated");
  }

  /**
   * The response.
   *
   * @param newState with which the client asks next
   * @param hasMore whether there are more changes after that
   */
  public ObjectNode response(
      JmapCallContext context,
      String newState,
      boolean hasMore,
      Collection<String> created,
      Collection<String> updated,
      Collection<String> destroyed) {
    ObjectNode json =
        JmapJson.object()
            .put("accountId", context.accountId())
            .put("oldState", sinceState)
            .put("newState", newState)
            .put("hasMoreChanges", hasMore);
    json.set("created", JmapJson.strings(created));
    json.set("updated", JmapJson.strings(updated));
    json.set("destroyed", JmapJson.strings(destroyed));
    return json;
  }
}
