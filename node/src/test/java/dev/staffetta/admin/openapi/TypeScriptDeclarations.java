package dev.staffetta.admin.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.DeclaredRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates the OpenAPI description into the TypeScript namespace {@code Api}, against which the
 * admin console is checked. It has an interface for each schema, and {@code Operations} by method
 * and path, in which {@code {}} stands for a parameter.
 */
public final class TypeScriptDeclarations {
  /** Where {@code tsconfig.json} expects them, relative to the module. */
  private static final Path FILE = Path.of("target/page-types/admin-api.d.ts");

  private TypeScriptDeclarations() {}

  /** Writes the types of the operations as they are declared now. */
  public static void write() throws IOException {
    String description = OpenApiDescription.of(DeclaredRoutes.table().operations());
    Files.createDirectories(FILE.getParent());
    Files.writeString(FILE, of(AdminJson.read(description, JsonNode.class)));
  }

  private static String of(JsonNode description) {
    StringBuilder text = new StringBuilder("declare namespace Api {\n");
    for (var schema : description.at("/components/schemas").properties()) {
      text.append("  interface %s {\n".formatted(schema.getKey()));
      for (var field : schema.getValue().path("properties").properties()) {
        text.append("    '%s': %s;\n".formatted(field.getKey(), type(field.getValue())));
      }
      text.append("  }\n");
    }
    text.append("  interface Operations {\n");
    for (var path : description.path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        text.append(
            "    '%s %s': %s;\n"
                .formatted(
                    operation.getKey().toUpperCase(Locale.ROOT),
                    path.getKey().replaceAll("\\{\\w+}", "{}"),
                    operation(operation.getValue())));
      }
    }
    return text.append("  }\n}\n").toString();
  }

  private static String operation(JsonNode operation) {
    Stream<String> parameters =
        operation
            .path("parameters")
            .valueStream()
            .filter(parameter -> parameter.path("in").asText().equals("query"))
            .map(parameter -> parameter.path("name").toString());
    return "{query: %s; body: %s; reply: %s}"
        .formatted(
            union(parameters),
            content(operation.at("/requestBody/content")),
            content(operation.at("/responses/200/content")));
  }

  /** The console gets a ZIP file as a blob, and all else but JSON as text. */
  private static String content(JsonNode byMediaType) {
    if (byMediaType.isEmpty()) {
      return "void";
    }
    return switch (byMediaType.fieldNames().next()) {
      case "application/json" -> type(byMediaType.path("application/json").path("schema"));
      case "application/zip" -> "Blob";
      default -> "string";
    };
  }

  private static String type(JsonNode schema) {
    return nonNullType(schema) + (schema.path("nullable").asBoolean() ? " | null" : "");
  }

  private static String nonNullType(JsonNode schema) {
    if (schema.has("$ref")) {
      return schema.path("$ref").asText().replace("#/components/schemas/", "");
    }
    if (schema.has("allOf")) {
      return type(schema.path("allOf").path(0));
    }
    if (schema.has("enum")) {
      return union(schema.path("enum").valueStream().map(JsonNode::toString));
    }
    return switch (schema.path("type").asText()) {
      case "string" -> "string";
      case "boolean" -> "boolean";
      case "integer", "number" -> "number";
      case "array" -> "Array<" + type(schema.path("items")) + ">";
      case "object" -> "Record<string, " + type(schema.path("additionalProperties")) + ">";
      default -> "unknown";
    };
  }

  private static String union(Stream<String> types) {
    String union = types.collect(Collectors.joining(" | "));
    return union.isEmpty() ? "never" : union;
  }
}
