package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The standard arguments of every {@code /queryChanges} method (RFC 8620 5.6).
 *
 * @param sinceQueryState what the client has
 * @param maxChanges removed and added together
 * @param upToId the last id that the client has; what changed behind it does not matter to it, if
 *     filter and sort are only on what never changes
 */
public record QueryChangesArguments(
    Optional<ObjectNode> filter,
    List<ObjectNode> sort,
    String sinceQueryState,
    Optional<Long> maxChanges,
    Optional<String> upToId,
    boolean calculateTotal) {

  /** Reads the arguments. */
  public static QueryChangesArguments read(MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    return new QueryChangesArguments(
        arguments.optionalObject("filter"),
        QueryArguments.comparators(arguments),
        arguments.string("sinceQueryState"),
        arguments.optionalUnsignedInt("maxChanges"),
        arguments.optionalString("upToId"),
        arguments.bool("calculateTotal", false));
  }

  /**
   * The response: what may have changed is taken out and, where it is still among the results, put
   * in again at its place. That is right whatever it was before.
   *
   * @param created since, so that the client cannot have them
   * @param touched other objects that were changed or destroyed since
   * @param all ids as they are now, sorted
   */
  public ObjectNode response(
      JmapCallContext context,
      String newQueryState,
      Set<String> created,
      Set<String> touched,
      List<String> all) {
    ArrayNode removed = JmapJson.strings(touched);
    ArrayNode added = JmapJson.array();
    for (int index = 0; index < all.size(); index++) {
      if (created.contains(all.get(index)) || touched.contains(all.get(index))) {
        added.addObject().put("id", all.get(index)).put("index", index);
      }
    }
    if (maxChanges.filter(most -> removed.size() + added.size() > most).isPresent()) {
      throw new JmapMethodException("tooManyChanges", "more than " + maxChanges.get() + " changes");
    }
    return response(context, newQueryState, removed, added, all.size());
  }

  /**
   * The same, of results that were not all had.
   *
   * @param removed ids
   * @param added each with its {@code id} and {@code index}
   * @param total how many results there are now
   */
  public ObjectNode response(
      JmapCallContext context,
      String newQueryState,
      ArrayNode removed,
      ArrayNode added,
      long total) {
    ObjectNode json =
        JmapJson.object()
            .put("accountId", context.accountId())
            .put("oldQueryState", sinceQueryState)
            .put("newQueryState", newQueryState);
    json.set("removed", removed);
    json.set("added", added);
    if (calculateTotal) {
      json.put("total", total);
    }
    return json;
  }
}
