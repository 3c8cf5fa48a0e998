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
 * @param create by the ids that the client chose
 * @param update what is to be changed, by id; see {@link Patch}
 */
public record SetCall(
    Optional<String> ifInState,
    Map<String, ObjectNode> create,
    Map<String, ObjectNode> update,
    Set<String> destroy) {

  /** Reads the arguments. */
  public static SetCall read(Arguments arguments, CallContext context) {
    Map<String, ObjectNode> update = new LinkedHashMap<>();
    objects(arguments, "update")
        .forEach((id, patch) -> update.put(context.created().orAsWritten(id), patch));
    Set<String> destroy = new LinkedHashSet<>();
    arguments
        .optionalStrings("destroy")
        .orElse(List.of())
        .forEach(id -> destroy.add(context.created().orAsWritten(id)));
    return checked(arguments, context, objects(arguments, "create"), update, destroy);
  }

  /**
   * Reads those of a method that only creates.
   *
   * @param name of the argument that has the objects, which must be there
   */
  public static SetCall readCreations(Arguments arguments, CallContext context, String name) {
    if (arguments.optional(name).isEmpty()) {
      throw MethodError.invalidArgument(name, "is missing");
    }
    return checked(arguments, context, objects(arguments, name), Map.of(), Set.of());
  }

  private static SetCall checked(
      Arguments arguments,
      CallContext context,
      Map<String, ObjectNode> create,
      Map<String, ObjectNode> update,
      Set<String> destroy) {
    arguments.checkAccount(context);
    int most = context.settings().maxObjectsInSet();
    if (create.size() + update.size() + destroy.size() > most) {
      throw new MethodError("requestTooLarge", "at most " + most + " objects (maxObjectsInSet)");
    }
    return new SetCall(arguments.optionalString("ifInState"), create, update, destroy);
  }

  private static Map<String, ObjectNode> objects(Arguments arguments, String name) {
    Map<String, ObjectNode> objects = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> each :
        arguments.optionalObject(name).orElseGet(Json::object).properties()) {
      if (!(each.getValue() instanceof ObjectNode object)) {
        throw MethodError.invalidArgument(name, "must have an object for each id");
      }
      objects.put(each.getKey(), object);
    }
    return objects;
  }

  /** Refuses the whole call when the client has seen another state than there is. */
  public void checkState(String state) {
    if (ifInState.filter(seen -> !seen.equals(state)).isPresent()) {
      throw new MethodError("stateMismatch", "the state is " + state);
    }
  }
}
