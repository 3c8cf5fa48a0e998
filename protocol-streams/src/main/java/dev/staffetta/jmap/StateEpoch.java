package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Supplier;

/**
 * Ties the state strings of all data types to the last recovery of the store, so that a state from
 * a history that was rolled back is never taken for a current one (RFC 8620 5.2).
 *
 * <p>Methods see their own states only: the epoch is put in front of what they answer, and taken
 * off what they are asked. States of a store that was never recovered have no prefix.
 *
 * @param epoch names the last recovery; 0: there was none
 */
record StateEpoch(long epoch) {
  private static final List<String> IN_RESPONSES =
      List.of("state", "oldState", "newState", "queryState", "oldQueryState", "newQueryState");

  /** A state as clients get it. */
  String tag(String state) {
    return epoch == 0 ? state : prefix() + state;
  }

  /** A method's response as clients get it. */
  ObjectNode tag(String method, ObjectNode response) {
    if (!appliesTo(method)) {
      return response;
    }
    ObjectNode tagged = JmapJson.object().setAll(response);
    for (String name : IN_RESPONSES) {
      if (response.path(name).isTextual()) {
        tagged.put(name, tag(response.get(name).textValue()));
      }
    }
    return tagged;
  }

  /**
   * A client's arguments as the method takes them.
   *
   * @throws JmapMethodException if they name a state of another epoch
   */
  ObjectNode untag(String method, ObjectNode arguments) {
    if (!appliesTo(method)) {
      return arguments;
    }
    ObjectNode plain = JmapJson.object().setAll(arguments);
    untag(plain, "sinceState", ChangesArguments::cannotCalculate);
    untag(plain, "sinceQueryState", ChangesArguments::cannotCalculate);
    // The destroyFromIfInState of a copy is untagged as the ifInState of its implicit call.
    for (String name : List.of("ifInState", "ifFromInState")) {
      untag(
          plain,
          name,
          () ->
              new JmapMethodException(
                  "stateMismatch", "the state predates a restore of the server"));
    }
    return plain;
  }

  private void untag(ObjectNode arguments, String name, Supplier<JmapMethodException> otherwise) {
    if (arguments.path(name).isTextual()) {
      String state = arguments.get(name).textValue();
      if (!state.startsWith(prefix())) {
        throw otherwise.get();
      }
      arguments.put(name, state.substring(prefix().length()));
    }
  }

  private boolean appliesTo(String method) {
    return epoch != 0 && !method.equals("Core/echo");
  }

  /** No untagged state has a dot. */
  private String prefix() {
    return Long.toString(epoch, Character.MAX_RADIX) + ".";
  }
}
