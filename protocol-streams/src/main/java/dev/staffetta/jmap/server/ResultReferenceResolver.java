package dev.staffetta.jmap.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethodException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Resolves arguments that refer to the response of an earlier call in the same request (RFC 8620
 * 3.7).
 */
final class ResultReferenceResolver {
  /** The maximum number of values from one reference: as many as a request may contain. */
  private static final int MAX_VALUES = JmapJson.MAX_TOKENS;

  /** The limit on path steps and copied values for all references of one call. */
  private static final int MAX_COST = 4 * MAX_VALUES;

  private static final int MAX_PATH_LENGTH = 4096;
  private static final Pattern ARRAY_INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");

  private int cost;

  private ResultReferenceResolver() {}

  /** Whether any argument is a result reference. */
  static boolean hasReferences(ObjectNode arguments) {
    return arguments.properties().stream().anyMatch(each -> each.getKey().startsWith("#"));
  }

  /** Returns the arguments with each reference replaced by its value. */
  static ObjectNode resolve(ObjectNode arguments, List<JmapInvocation> responses) {
    ResultReferenceResolver references = new ResultReferenceResolver();
    ObjectNode resolved = JmapJson.object();
    for (Map.Entry<String, JsonNode> argument : arguments.properties()) {
      String name = argument.getKey();
      if (!name.startsWith("#")) {
        resolved.set(name, argument.getValue());
      } else if (arguments.has(name.substring(1))) {
        throw JmapMethodException.invalidArguments(
            name.substring(1) + " is given both directly and as a result reference");
      } else {
        resolved.set(name.substring(1), references.value(argument.getValue(), responses));
      }
    }
    return resolved;
  }

  private JsonNode value(JsonNode reference, List<JmapInvocation> responses) {
    String callId = text(reference, "resultOf");
    String name = text(reference, "name");
    String path = text(reference, "path");
    JmapInvocation response =
        responses.stream()
            .filter(each -> each.callId().equals(callId))
            .findFirst()
            .filter(each -> each.name().equals(name))
            .orElseThrow(() -> invalid("no response from " + name + " with call id " + callId));
    if (!path.isEmpty() && !path.startsWith("/")) {
      throw invalid("the path must begin with /");
    }
    if (path.length() > MAX_PATH_LENGTH) {
      throw invalid("the path may have at most " + MAX_PATH_LENGTH + " characters");
    }
    String[] steps = path.isEmpty() ? new String[0] : path.substring(1).split("/", -1);
    Arrays.setAll(steps, i -> unescaped(steps[i]));
    return follow(response.arguments(), steps, 0).orElseThrow(() -> invalid("no value at " + path));
  }

  /** Evaluates a JSON Pointer (RFC 6901), extended with {@code *} for every element of an array. */
  private Optional<JsonNode> follow(JsonNode from, String[] steps, int next) {
    JsonNode node = from;
    for (int i = next; i < steps.length; i++) {
      spend(1);
      if (node.isArray() && steps[i].equals("*")) {
        return followEach((ArrayNode) node, steps, i + 1);
      }
      JsonNode child = node.isArray() ? element(node, steps[i]) : node.path(steps[i]);
      if (child.isMissingNode()) {
        return Optional.empty();
      }
      node = child;
    }
    return Optional.of(node);
  }

  private Optional<JsonNode> followEach(ArrayNode list, String[] steps, int next) {
    List<JsonNode> found = new ArrayList<>();
    for (JsonNode element : list) {
      Optional<JsonNode> value = follow(element, steps, next);
      if (value.isEmpty()) {
        return Optional.empty();
      }
      spend(1 + (value.get().isArray() ? value.get().size() : 0));
      // Nested arrays are flattened into the result (RFC 8620 3.7).
      if (value.get().isArray()) {
        value.get().forEach(found::add);
      } else {
        found.add(value.get());
      }
      if (found.size() > MAX_VALUES) {
        throw invalid("more than " + MAX_VALUES + " values");
      }
    }
    return Optional.of(JmapJson.array().addAll(found));
  }

  private void spend(int amount) {
    cost += amount;
    if (cost > MAX_COST) {
      throw new JmapMethodException(
          "requestTooLarge", "the result references of the call resolve to too many values");
    }
  }

  private static JsonNode element(JsonNode list, String index) {
    boolean isIndex = ARRAY_INDEX.matcher(index).matches();
    return list.path(isIndex ? Integer.parseInt(index) : -1);
  }

  private static String unescaped(String step) {
    return step.replace("~1", "/").replace("~0", "~");
  }

  private static String text(JsonNode reference, String name) {
    JsonNode value = reference.path(name);
    if (!value.isTextual()) {
      throw invalid("a result reference must have resultOf, name and path");
    }
    return value.textValue();
  }

  private static JmapMethodException invalid(String description) {
    return new JmapMethodException("invalidResultReference", description);
  }
}
