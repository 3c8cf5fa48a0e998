package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The standard arguments of every {@code /get} method (RFC 8620 5.1).
 *
 * @param ids each once, in their order; empty: all there are
 * @param properties that are wanted of each object, {@code id} always among them
 */
public record GetArguments(Optional<List<String>> ids, Set<String> properties) {
  /**
   * Reads the arguments.
   *
   * @param normally the properties that are sent when the client names none
   * @param isProperty whether there is such a property at all
   */
  public static GetArguments read(
      MethodArguments arguments,
      JmapCallContext context,
      Collection<String> normally,
      Predicate<String> isProperty) {
    arguments.checkAccount(context);
    Optional<List<String>> ids =
        arguments
            .optionalStrings("ids")
            .map(named -> named.stream().map(id -> context.created().resolveOrKeep(id)))
            .map(named -> named.distinct().toList());
    ids.ifPresent(named -> checkCount(named.size(), context));
    Set<String> properties = new LinkedHashSet<>(List.of("id"));
    properties.addAll(arguments.optionalStrings("properties").orElse(List.copyOf(normally)));
    for (String property : properties) {
      if (!isProperty.test(property)) {
        throw JmapMethodException.invalidArguments("unknown property " + property);
      }
    }
    return new GetArguments(ids, properties);
  }

  /** Refuses to answer more objects than a call may ask for. */
  public static void checkCount(int objects, JmapCallContext context) {
    int most = context.settings().maxObjectsInGet();
    if (objects > most) {
      throw new JmapMethodException(
          "requestTooLarge", "at most " + most + " objects (maxObjectsInGet)");
    }
  }

  /**
   * The response, of objects that are all at hand.
   *
   * @param all by their ids, with all their properties
   */
  public ObjectNode response(JmapCallContext context, String state, Map<String, ObjectNode> all) {
    List<ObjectNode> list = new ArrayList<>();
    List<String> notFound = new ArrayList<>();
    if (ids.isEmpty()) {
      checkCount(all.size(), context);
    }
    for (String id : ids.orElseGet(() -> List.copyOf(all.keySet()))) {
      Optional.ofNullable(all.get(id))
          .ifPresentOrElse(
              object -> list.add(object.deepCopy().retain(properties)), () -> notFound.add(id));
    }
    return response(context, state, list, notFound);
  }

  /**
   * The response.
   *
   * @param state of all objects of the type, as it was when these were read
   */
  public static ObjectNode response(
      JmapCallContext context,
      String state,
      Collection<ObjectNode> list,
      Collection<String> notFound) {
    ObjectNode json = JmapJson.object().put("accountId", context.accountId()).put("state", state);
    json.putArray("list").addAll(list);
    ArrayNode missing = json.putArray("notFound");
    notFound.forEach(missing::add);
    return json;
  }
}
