package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.MethodError;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.ContentDisposition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes the parts of a message as JSON with the properties that a client asks for (RFC 8621 4.1.4,
 * EmailBodyPart).
 */
final class PartWriter {
  /** Unless a client says otherwise (RFC 8621 4.2). */
  static final List<String> USUAL =
      List.of(
          "partId",
          "blobId",
          "size",
          "name",
          "type",
          "charset",
          "disposition",
          "cid",
          "language",
          "location");

  private final Set<String> properties;
  private final Map<String, HeaderProperty> fields = new LinkedHashMap<>();
  private final MessageBytes message;
  private final PartIds ids;
  private final ResponseRoom room;

  PartWriter(Set<String> properties, MessageBytes message, PartIds ids, ResponseRoom room) {
    this.properties = properties;
    this.room = room;
    this.message = message;
    this.ids = ids;
    properties.stream()
        .filter(property -> property.startsWith("header:"))
        .forEach(property -> fields.put(property, HeaderProperty.of(property).orElseThrow()));
  }

  /** Refuses what parts do not have. */
  static void check(Set<String> properties) {
    HeaderProperty.checkCount(properties);
    for (String property : properties) {
      if (property.startsWith("header:")) {
        HeaderProperty.of(property);
      } else if (!isNamed(property)) {
        throw MethodError.invalidArguments("parts have no property " + property);
      }
    }
  }

  private static boolean isNamed(String property) {
    return USUAL.contains(property) || property.equals("headers") || property.equals("subParts");
  }

  /** Whether parts have a property. */
  static boolean isProperty(String property) {
    return property.startsWith("header:") ? HeaderProperty.isOne(property) : isNamed(property);
  }

  CompletionStage<ArrayNode> all(List<BodyPart> parts) {
    CompletionStage<ArrayNode> all = CompletableFuture.completedStage(Json.array());
    for (BodyPart part : parts) {
      all = all.thenCompose(list -> one(part).thenApply(list::add));
    }
    return all;
  }

  /** A part with all below it. */
  CompletionStage<ObjectNode> one(BodyPart part) {
    ObjectNode json = Json.object();
    boolean isMultipart = part.type().is("multipart");
    String id = ids.id(part).orElse(null);
    put(json, "partId", id);
    put(json, "blobId", ids.id(part).flatMap(message::blobId).orElse(null));
    put(json, "name", BodyLists.nameOf(part).orElse(null));
    put(json, "type", part.type().type() + "/" + part.type().subtype());
    put(json, "charset", charset(part));
    put(json, "disposition", part.disposition().map(ContentDisposition::type).orElse(null));
    put(json, "cid", part.id().map(PartWriter::withoutAngles).orElse(null));
    put(json, "location", part.location().map(Texts::guessed).orElse(null));
    if (properties.contains("language")) {
      if (part.languages().isEmpty()) {
        json.putNull("language");
      } else {
        ArrayNode languages = json.putArray("language");
        part.languages().forEach(languages::add);
      }
    }
    CompletionStage<ObjectNode> written = CompletableFuture.completedStage(room.take(json));
    if (properties.contains("size")) {
      written =
          written.thenCombine(
              isMultipart ? CompletableFuture.completedStage(0L) : PartSizes.of(part, message),
              (so, size) -> so.put("size", size));
    }
    if (properties.contains("headers") || !fields.isEmpty()) {
      written =
          written.thenCombine(
              message.header(part),
              (so, header) -> {
                if (properties.contains("headers")) {
                  so.set("headers", room.take(headers(header)));
                }
                fields.forEach((name, field) -> so.set(name, room.take(field.in(header))));
                return so;
              });
    }
    if (isMultipart) {
      return written.thenCombine(all(part.parts()), (so, parts) -> so.set("subParts", parts));
    }
    return properties.contains("subParts")
        ? written.thenApply(so -> so.putNull("subParts"))
        : written;
  }

  private void put(ObjectNode json, String property, String value) {
    if (properties.contains(property)) {
      json.put(property, value);
    }
  }

  /** Of text without one it is the one that MIME says. */
  private static String charset(BodyPart part) {
    return part.type()
        .parameter("charset")
        .map(Texts::guessed)
        .orElse(part.type().is("text") ? "us-ascii" : null);
  }

  private static String withoutAngles(String id) {
    String text = Texts.guessed(id).strip();
    int open = text.indexOf('<');
    int close = text.indexOf('>', open + 1);
    return open >= 0 && close > 0 ? text.substring(open + 1, close) : text;
  }

  static ArrayNode headers(HeaderList header) {
    ArrayNode json = Json.array();
    header
        .fields()
        .forEach(
            field ->
                json.addObject().put("name", field.name()).set("value", HeaderForm.RAW.of(field)));
    return json;
  }
}
