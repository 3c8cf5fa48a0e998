package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The standard arguments of every {@code /query} method (RFC 8620 5.5).
 *
 * @param filter see {@link QueryFilterParser}
 * @param sort the first counts most
 * @param position of the first id in the answer; below 0: from the end
 * @param anchor an id that the window is about, in the position's place
 * @param anchorOffset where the window begins, seen from the anchor
 * @param limit ids in the answer
 */
public record QueryArguments(
    Optional<ObjectNode> filter,
    List<ObjectNode> sort,
    long position,
    Optional<String> anchor,
    long anchorOffset,
    Optional<Long> limit,
    boolean calculateTotal) {

  /** Comparators in one query: each costs a comparison of everything found. */
  private static final int MAX_COMPARATORS = 16;

  /** Ways to compare texts (RFC 4790), of which all do as the second. */
  static final List<String> COLLATIONS = List.of("i;ascii-casemap", "i;unicode-casemap");

  /** A part of all results: where it begins, and its ids. */
  public record Window(long position, List<String> ids) {}

  /** Reads the arguments. */
  public static QueryArguments read(MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    return new QueryArguments(
        arguments.optionalObject("filter"),
        comparators(arguments),
        arguments.optionalInt("position").orElse(0L),
        arguments.optionalString("anchor"),
        arguments.optionalInt("anchorOffset").orElse(0L),
        arguments.optionalUnsignedInt("limit"),
        arguments.bool("calculateTotal", false));
  }

  static List<ObjectNode> comparators(MethodArguments arguments) {
    List<ObjectNode> sort = new ArrayList<>();
    JsonNode given = arguments.optional("sort").orElseGet(JmapJson::array);
    if (!given.isArray()) {
      throw JmapMethodException.invalidArgument("sort", "must be a list of comparators");
    }
    for (JsonNode comparator : given) {
      if (!(comparator instanceof ObjectNode object)
          || !object.path("property").isTextual()
          || (object.hasNonNull("isAscending") && !object.get("isAscending").isBoolean())) {
        throw JmapMethodException.invalidArguments(
            "a comparator must have a property and may have isAscending");
      }
      if (object.hasNonNull("collation")
          && !COLLATIONS.contains(object.get("collation").asText())) {
        throw new JmapMethodException("unsupportedSort", "unsupported collation");
      }
      sort.add(object);
    }
    if (sort.size() > MAX_COMPARATORS) {
      throw new JmapMethodException(
          "unsupportedSort", "at most " + MAX_COMPARATORS + " comparators");
    }
    return sort;
  }

  /**
   * What of all results is wanted.
   *
   * @param all ids, sorted
   */
  public Window window(List<String> all) {
    long begin;
    if (anchor.isPresent()) {
      int found = all.indexOf(anchor.get());
      if (found < 0) {
        throw new JmapMethodException("anchorNotFound", "the anchor is not among the results");
      }
      begin = Math.max(0, found + anchorOffset);
    } else {
      begin = position >= 0 ? position : Math.max(0, all.size() + position);
    }
    int from = (int) Math.min(all.size(), begin);
    int to = (int) Math.min(all.size(), from + limit.orElse((long) all.size()));
    return new Window(begin, List.copyOf(all.subList(from, to)));
  }

  /**
   * The response.
   *
   * @param queryState changes when the results may have
   * @param canCalculateChanges whether {@code /queryChanges} will know this state
   * @param all ids, sorted
   */
  public ObjectNode response(
      JmapCallContext context, String queryState, boolean canCalculateChanges, List<String> all) {
    return response(context, queryState, canCalculateChanges, window(all), all.size());
  }

  /**
   * The same, of results that were not all had.
   *
   * @param total how many there are
   */
  public ObjectNode response(
      JmapCallContext context,
      String queryState,
      boolean canCalculateChanges,
      Window window,
      long total) {
    ObjectNode json =
        JmapJson.object()
            .put("accountId", context.accountId())
            .put("queryState", queryState)
            .put("canCalculateChanges", canCalculateChanges)
            .put("position", window.position());
    json.set("ids", JmapJson.strings(window.ids()));
    if (calculateTotal) {
      json.put("total", total);
    }
    return json;
  }
}
