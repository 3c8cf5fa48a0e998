package dev.staffetta.admin.openapi;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Primitives;
import dev.staffetta.admin.endpoint.AdminJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Builds the JSON schemas of Java types, as {@link AdminJson} writes them. Not thread-safe. */
final class SchemaRegistry {
  private static final Map<Class<?>, List<String>> SCALARS =
      Map.of(
          String.class, List.of("string"),
          Boolean.class, List.of("boolean"),
          Integer.class, List.of("integer", "int32"),
          Long.class, List.of("integer", "int64"),
          Double.class, List.of("number", "double"),
          byte[].class, List.of("string", "byte"));

  private final Map<JavaType, String> names = new HashMap<>();
  private final Map<String, JsonNode> schemas = new TreeMap<>();

  /** The named schemas that {@link #of} has referred to. */
  Map<String, JsonNode> components() {
    return schemas;
  }

  /** The schema of a type; a reference for a record. */
  ObjectNode of(JavaType type) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    List<String> scalar = SCALARS.get(Primitives.wrap(type.getRawClass()));
    if (scalar != null) {
      schema.put("type", scalar.get(0));
      scalar.stream().skip(1).forEach(format -> schema.put("format", format));
    } else if (type.hasRawClass(Optional.class)) {
      return nullable(of(type.containedTypeOrUnknown(0)));
    } else if (type.isEnumType()) {
      schema.put("type", "string");
      String constants = AdminJson.write(type.getRawClass().getEnumConstants());
      schema.set("enum", AdminJson.read(constants, JsonNode.class));
    } else if (type.isCollectionLikeType() || type.isArrayType()) {
      schema.put("type", "array").set("items", of(type.getContentType()));
    } else if (type.isMapLikeType()) {
      schema.put("type", "object").set("additionalProperties", of(type.getContentType()));
    } else if (type.isRecordType()) {
      schema.put("$ref", "#/components/schemas/" + register(type));
    } else if (!type.isTypeOrSubTypeOf(JsonNode.class) && !type.isJavaLangObject()) {
      throw new IllegalStateException("the admin API has no schema for " + type);
    }
    return schema;
  }

  /** Marks a schema as nullable. A reference is wrapped, since OpenAPI 3.0 ignores its siblings. */
  private static ObjectNode nullable(ObjectNode schema) {
    if (!schema.has("$ref")) {
      return schema.put("nullable", true);
    }
    ObjectNode wrapper = schema.objectNode().put("nullable", true);
    wrapper.putArray("allOf").add(schema);
    return wrapper;
  }

  private String register(JavaType type) {
    if (names.containsKey(type)) {
      return names.get(type);
    }
    String name = name(type);
    if (schemas.containsKey(name)) {
      name = owner(type.getRawClass()) + name;
    }
    ObjectNode schema = JsonNodeFactory.instance.objectNode().put("type", "object");
    if (schemas.put(name, schema) != null) {
      throw new IllegalStateException("two types of the admin API are named " + name);
    }
    names.put(type, name);
    ObjectNode properties = schema.putObject("properties");
    List<String> required = new ArrayList<>();
    for (BeanPropertyDefinition property : AdminJson.properties(type)) {
      properties.set(property.getName(), of(property.getPrimaryType()));
      if (!property.getPrimaryType().hasRawClass(Optional.class)) {
        required.add(property.getName());
      }
    }
    if (!required.isEmpty()) {
      required.forEach(schema.putArray("required")::add);
    }
    return name;
  }

  /**
   * A nested type with a one-word name, such as {@code Page}, is named after its outer type too.
   */
  private static String name(JavaType type) {
    Class<?> raw = type.getRawClass();
    boolean isVague = raw.isMemberClass() && raw.getSimpleName().matches("[A-Z][a-z]*");
    StringBuilder name = new StringBuilder(isVague ? owner(raw) : "").append(raw.getSimpleName());
    type.getBindings().getTypeParameters().forEach(one -> name.append("Of").append(name(one)));
    return name.toString();
  }

  private static String owner(Class<?> type) {
    if (type.isMemberClass()) {
      return type.getEnclosingClass().getSimpleName().replaceFirst("Routes$", "");
    }
    String topic = type.getPackageName().substring(type.getPackageName().lastIndexOf('.') + 1);
    return Character.toUpperCase(topic.charAt(0)) + topic.substring(1);
  }
}
