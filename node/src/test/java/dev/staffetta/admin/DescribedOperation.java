package dev.staffetta.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One operation of the served OpenAPI description, and requests that are derived from it. */
public record DescribedOperation(
    JsonNode document, String method, String path, JsonNode operation) {
  public static List<DescribedOperation> all(ApiClient client) {
    return all(client.ok("GET /v1/openapi.json"));
  }

  public static List<DescribedOperation> all(JsonNode document) {
    List<DescribedOperation> all = new ArrayList<>();
    for (var path : document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        all.add(
            new DescribedOperation(
                document,
                method.getKey().toUpperCase(Locale.ROOT),
                path.getKey(),
                method.getValue()));
      }
    }
    return all;
  }

  public String id() {
    return operation.path("operationId").asText();
  }

  String role() {
    return operation.path("x-role").asText();
  }

  public String domainSource() {
    return operation.path("x-domain-source").asText();
  }

  boolean allowsReadOnly() {
    return operation.path("x-read-only").asBoolean();
  }

  boolean hasBody() {
    return operation.has("requestBody");
  }

  /** The request line for an address and its domain; other path parameters get {@code other}. */
  public String request(String address, String other) {
    String domain = address.substring(address.indexOf('@') + 1);
    return method
        + " "
        + path.replace("{domain}", domain)
            .replace("{account}", address)
            .replace("{address}", address)
            .replaceAll("\\{[^}]*}", other);
  }

  /** The names of the query parameters that are strings. */
  List<String> textParameters() {
    return operation
        .path("parameters")
        .valueStream()
        .filter(one -> one.path("in").asText().equals("query"))
        .filter(one -> one.at("/schema/type").asText().equals("string"))
        .map(one -> one.path("name").asText())
        .toList();
  }

  /** Bodies whose strings are {@code text}: one with all fields, and one for each field alone. */
  public List<String> bodies(String text) {
    JsonNode schema = operation.at("/requestBody/content/application~1json/schema");
    if (schema.isMissingNode()) {
      return List.of(hasBody() ? text + ",password" : "");
    }
    JsonNode whole = sample(schema, text);
    List<String> bodies = new ArrayList<>(List.of(whole.toString()));
    if (whole.size() > 1) {
      for (var field : whole.properties()) {
        bodies.add(
            JsonNodeFactory.instance.objectNode().set(field.getKey(), field.getValue()).toString());
      }
    }
    return bodies;
  }

  private JsonNode sample(JsonNode schema, String text) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    if (schema.has("$ref")) {
      return sample(document.at(schema.path("$ref").asText().substring(1)), text);
    }
    if (schema.has("allOf")) {
      return sample(schema.at("/allOf/0"), text);
    }
    return switch (schema.path("type").asText()) {
      case "boolean" -> json.booleanNode(false);
      case "integer", "number" -> json.numberNode(1);
      case "array" -> json.arrayNode().add(sample(schema.path("items"), text));
      case "object" -> {
        ObjectNode object = json.objectNode();
        schema
            .path("properties")
            .properties()
            .forEach(field -> object.set(field.getKey(), sample(field.getValue(), text)));
        yield object;
      }
      default -> schema.has("enum") ? schema.at("/enum/0") : json.textNode(text);
    };
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
