package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The standard arguments of every {@code /queryChanges} method (RFC 8620 5.6).
 *
 * @param sinceQueryState the client's current query state
 * @param maxChanges the limit on removed and added ids together
 * @param upToId the last id that the client has; changes after it can be omitted if filter and sort
 *     use only immutable properties
 */
public record QueryChangesArguments(
    Optional<ObjectNode> filter,
    List<ObjectNode> sort,
    String sinceQueryState,
    Optional<Long> maxChanges,
    Optional<String> upToId,
    boolean calculateTotal) {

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
   * Builds the response: each object that may have changed is removed and, if it still matches,
   * added again at its position. This is correct whatever the old results were.
   *
   * @param created objects created since the old state, which the client cannot have
   * @param touched other objects changed or destroyed since then
   * @param resultIds all current result ids, sorted
   */
  public ObjectNode response(
      JmapCallContext context,
      String newQueryState,
      Set<String> created,
      Set<String> touched,
      List<String> resultIds) {
    ArrayNode removed = JmapJson.strings(touched);
    ArrayNode added = JmapJson.array();
    for (int index = 0; index < resultIds.size(); index++) {
      if (created.contains(resultIds.get(index)) || touched.contains(resultIds.get(index))) {
        added.addObject().put("id", resultIds.get(index)).put("index", index);
      }
    }
    if (maxChanges.filter(max -> removed.size() + added.size() > max).isPresent()) {
      throw new JmapMethodException("tooManyChanges", "more than " + maxChanges.get() + " changes");
    }
    return response(context, newQueryState, removed, added, resultIds.size());
  }

  /**
   * Builds the response from precomputed changes.
   *
   * @param removed ids
   * @param added objects with {@code id} and {@code index}
   * @param total the current number of results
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
