package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The standard arguments of every {@code /set} method (RFC 8620 5.3). Process them in the order
 * create, update, destroy; a {@link SetResponse} collects the outcome for each object.
 *
 * @param create the new objects by creation id
 * @param update the patches by id; see {@link PatchObject}
 */
public record SetArguments(
    Optional<String> ifInState,
    Map<String, ObjectNode> create,
    Map<String, ObjectNode> update,
    Set<String> destroy) {

  public static SetArguments read(MethodArguments arguments, JmapCallContext context) {
    Map<String, ObjectNode> update = new LinkedHashMap<>();
    objects(arguments, "update")
        .forEach((id, patch) -> update.put(context.created().resolveOrKeep(id), patch));
    Set<String> destroy = new LinkedHashSet<>();
    arguments
        .optionalStrings("destroy")
        .orElse(List.of())
        .forEach(id -> destroy.add(context.created().resolveOrKeep(id)));
    return checked(arguments, context, objects(arguments, "create"), update, destroy);
  }

  /**
   * Parses the arguments of a method that only creates objects.
   *
   * @param name the required argument that holds the objects
   */
  public static SetArguments readCreations(
      MethodArguments arguments, JmapCallContext context, String name) {
    if (arguments.optional(name).isEmpty()) {
      throw JmapMethodException.invalidArgument(name, "is missing");
    }
    return checked(arguments, context, objects(arguments, name), Map.of(), Set.of());
  }

  private static SetArguments checked(
      MethodArguments arguments,
      JmapCallContext context,
      Map<String, ObjectNode> create,
      Map<String, ObjectNode> update,
      Set<String> destroy) {
    arguments.checkAccount(context);
    int maxObjects = context.settings().maxObjectsInSet();
    if (create.size() + update.size() + destroy.size() > maxObjects) {
      throw new JmapMethodException(
          "requestTooLarge", "at most " + maxObjects + " objects (maxObjectsInSet)");
    }
    return new SetArguments(arguments.optionalString("ifInState"), create, update, destroy);
  }

  private static Map<String, ObjectNode> objects(MethodArguments arguments, String name) {
    Map<String, ObjectNode> objects = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> each :
        arguments.optionalObject(name).orElseGet(JmapJson::object).properties()) {
      if (!(each.getValue() instanceof ObjectNode object)) {
        throw JmapMethodException.invalidArgument(name, "must have an object for each id");
      }
      objects.put(each.getKey(), object);
    }
    return objects;
  }

  /** Throws {@code stateMismatch} if {@code ifInState} differs from the current state. */
  public void checkState(String state) {
    if (ifInState.filter(seen -> !seen.equals(state)).isPresent()) {
      throw new JmapMethodException("stateMismatch", "the current state is " + state);
    }
  }
}
