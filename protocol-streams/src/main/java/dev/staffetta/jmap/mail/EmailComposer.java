package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.mail.ComposedMessage.Blob;
import dev.staffetta.jmap.mail.ComposedMessage.Segment;
import dev.staffetta.jmap.mail.ComposedMessage.Text;
import dev.staffetta.mime.MimeLimits;
import dev.staffetta.model.ContentId;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Builds a message from an Email object that a client wants to create (RFC 8621 4.6). Used once.
 */
final class EmailComposer {
  private static final Set<String> METADATA = Set.of("mailboxIds", "keywords", "receivedAt");
  private static final Set<String> BODY =
      Set.of("bodyStructure", "bodyValues", "textBody", "htmlBody", "attachments");

  private static final Set<String> PART_PROPERTIES =
      Set.of(
          "partId",
          "blobId",
          "size",
          "name",
          "type",
          "charset",
          "disposition",
          "cid",
          "language",
          "location",
          "subParts");

  /** Header fields that parts have properties for. */
  private static final Map<String, String> FIELD_OF =
      Map.of(
          "type", "content-type",
          "charset", "content-type",
          "disposition", "content-disposition",
          "name", "content-disposition",
          "cid", "content-id",
          "language", "content-language",
          "location", "content-location");

  /** RFC 5322 2.1.1, without the line end. */
  private static final int MAX_LINE_LENGTH = 998;

  private static final int MAX_DEPTH = 20;

  private final ObjectNode email;
  private final ContentId id;
  private final Instant now;
  private final String domain;
  private final StringBuilder header = new StringBuilder();
  private final Set<String> fields = new HashSet<>();

  /** Of these, the ones given as an empty list, which are not written. */
  private final Set<String> omitted = new HashSet<>();

  private final List<Segment> pieces = new ArrayList<>();

  /** Where the client gave each part, for what is said of it. */
  private final IdentityHashMap<JsonNode, String> paths = new IdentityHashMap<>();

  private final long maxLength;
  private int boundaries;
  private int partCount;
  private long length;

  /**
   * @param id unique, for what is to be told apart from all others
   * @param domain whose message it is
   * @param maxLength characters of body values and field names, each as often as it is used
   */
  EmailComposer(ObjectNode email, ContentId id, Instant now, String domain, long maxLength) {
    this.maxLength = maxLength;
    this.email = email;
    this.id = id;
    this.now = now;
    this.domain = domain;
  }

  /** The message; throws {@link SetErrorException}. */
  ComposedMessage compose() {
    for (Map.Entry<String, JsonNode> entry : email.properties()) {
      String name = entry.getKey();
      if (METADATA.contains(name) || BODY.contains(name) || entry.getValue().isNull()) {
        continue;
      }
      field(name, entry.getValue(), header, fields, "");
    }
    if (!hasField("date")) {
      header
          .append("Date: ")
          .append(HeaderComposer.DATE.format(now.atOffset(ZoneOffset.UTC)))
          .append("\r\n");
    }
    if (!hasField("message-id")) {
      header.append("Message-ID: <").append(id).append('@').append(domain).append(">\r\n");
    }
    if (!hasField("mime-version")) {
      header.append("MIME-Version: 1.0\r\n");
    }
    part(structure(), header, new HashSet<>(fields), 0);
    return new ComposedMessage(pieces);
  }

  /**
   * Adds the header field of a property.
   *
   * @param part where the part is whose property it is, with a slash; empty: it is the mail's
   */
  private void field(String name, JsonNode value, StringBuilder to, Set<String> met, String part) {
    Optional<HeaderProperty> field;
    try {
      field = HeaderProperty.of(name);
    } catch (JmapMethodException e) {
      throw SetErrorException.invalid(e.getMessage(), part + name);
    }
    boolean isOfPart = !part.isEmpty();
    if (field.isEmpty() || (isOfPart && !name.startsWith("header:"))) {
      throw SetErrorException.invalid("unknown or server-set property", part + name);
    }
    String fieldName = field.get().field().toLowerCase(Locale.ROOT);
    boolean isContent = fieldName.startsWith("content-");
    boolean isMisplaced = isOfPart ? fieldName.equals("mime-version") : isContent;
    if (isMisplaced || fieldName.equals("content-transfer-encoding")) {
      throw SetErrorException.invalid("this header field is not allowed here", part + name);
    }
    if (!met.add(fieldName)) {
      throw SetErrorException.invalid("a header field is given twice", part + name);
    }
    reserve((long) fieldName.length() * (field.get().isAll() ? value.size() : 1));
    String composed = HeaderComposer.compose(part + name, field.get(), value);
    if (composed.isEmpty() && !isOfPart) {
      omitted.add(fieldName);
    }
    to.append(composed);
  }

  private boolean hasField(String name) {
    return fields.contains(name) && !omitted.contains(name);
  }

  /** Counts what a short request can repeat many times, before it is copied. */
  private void reserve(long characters) {
    length += characters;
    if (length > maxLength) {
      throw new SetErrorException(
          "tooLarge",
          "the body values, counting repeats, total more than " + maxLength + " characters");
    }
  }

  /** The parts as a tree, however the client gave them. */
  private JsonNode structure() {
    if (email.hasNonNull("bodyStructure")) {
      String[] others =
          Stream.of("textBody", "htmlBody", "attachments")
              .filter(email::hasNonNull)
              .toArray(String[]::new);
      if (others.length > 0) {
        throw SetErrorException.invalid("not allowed together with bodyStructure", others);
      }
      paths.put(email.get("bodyStructure"), "bodyStructure");
      return email.get("bodyStructure");
    }
    if (email.hasNonNull("attachments") && !email.get("attachments").isArray()) {
      throw SetErrorException.invalid("must be a list of parts", "attachments");
    }
    List<JsonNode> texts = new ArrayList<>();
    only("textBody", "text/plain").ifPresent(texts::add);
    Optional<JsonNode> html = only("htmlBody", "text/html");
    List<JsonNode> related = new ArrayList<>();
    List<JsonNode> attached = new ArrayList<>();
    for (JsonNode given : email.path("attachments")) {
      JsonNode part = attachment(given);
      paths.put(part, "attachments/" + (related.size() + attached.size()));
      boolean isRelated =
          html.isPresent()
              && part.path("disposition").asText().equals("inline")
              && part.hasNonNull("cid");
      (isRelated ? related : attached).add(part);
    }
    if (html.isPresent()) {
      related.add(0, html.get());
      texts.add(multipart("related", related));
    }
    attached.add(
        0,
        texts.isEmpty()
            ? JmapJson.object().put("type", "text/plain")
            : multipart("alternative", texts));
    return multipart("mixed", attached);
  }

  /** What is given as one is shown as one, unless the client says how to show it. */
  private static JsonNode attachment(JsonNode part) {
    boolean isSaid =
        part.hasNonNull("disposition")
            || part.properties().stream()
                .anyMatch(each -> isOf("content-disposition", each.getKey()));
    return isSaid || !(part instanceof ObjectNode object)
        ? part
        : object.deepCopy().put("disposition", "attachment");
  }

  private Optional<JsonNode> only(String list, String type) {
    JsonNode parts = email.path(list);
    if (parts.isMissingNode() || parts.isNull() || (parts.isArray() && parts.isEmpty())) {
      return Optional.empty();
    }
    if (!parts.isArray()
        || parts.size() != 1
        || !parts.get(0).isObject()
        || !PartContentType.named(parts.get(0).path("type").asText(type))
            .name()
            .equalsIgnoreCase(type)) {
      throw SetErrorException.invalid("must be a single part of type " + type, list);
    }
    ObjectNode part = parts.get(0).deepCopy();
    paths.put(part, list + "/0");
    // A field of its own says it as well.
    boolean hasField = part.properties().stream().anyMatch(each -> isContentType(each.getKey()));
    return Optional.of(hasField || part.hasNonNull("type") ? part : part.put("type", type));
  }

  /** One part is what it is. */
  private static JsonNode multipart(String subtype, List<JsonNode> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    ObjectNode multipart = JmapJson.object().put("type", "multipart/" + subtype);
    parts.forEach(multipart.putArray("subParts")::add);
    return multipart;
  }

  private static boolean isContentType(String property) {
    return isOf("content-type", property);
  }

  private static boolean isOf(String field, String property) {
    return (property.toLowerCase(Locale.ROOT) + ":").startsWith("header:" + field + ":");
  }

  /** Where a part's properties are, with a slash. */
  private String pathOf(JsonNode part) {
    return paths.containsKey(part) ? paths.get(part) + "/" : "";
  }

  /** Writes a part with its header, which may have begun. */
  private void part(JsonNode part, StringBuilder begun, Set<String> met, int depth) {
    String path = pathOf(part);
    if (!part.isObject() || depth > MAX_DEPTH) {
      throw SetErrorException.invalid(
          "a part must be an object and must not be nested too deeply", "bodyStructure");
    }
    if (++partCount > MimeLimits.DEFAULT.parts()) {
      throw new SetErrorException(
          "tooLarge", "a message may have at most " + MimeLimits.DEFAULT.parts() + " parts");
    }
    StringBuilder typeField = new StringBuilder();
    for (Map.Entry<String, JsonNode> entry : part.properties()) {
      String name = entry.getKey();
      if (!PART_PROPERTIES.contains(name) && !entry.getValue().isNull()) {
        field(name, entry.getValue(), isContentType(name) ? typeField : begun, met, path);
      }
    }
    FIELD_OF.forEach(
        (name, field) -> {
          if (part.hasNonNull(name) && met.contains(field)) {
            throw SetErrorException.invalid("a header field is given twice", path + name);
          }
        });
    boolean isMultipart = part.hasNonNull("subParts");
    PartContentType type =
        typeField.isEmpty()
            ? PartContentType.named(
                part.path("type").asText(isMultipart ? "multipart/mixed" : "text/plain"))
            : PartContentType.of(typeField.toString());
    if (!type.isValid() || isMultipart != type.hasType("multipart")) {
      throw SetErrorException.invalid("invalid part type " + type.name(), path + "type");
    }
    if (isMultipart) {
      int number = 0;
      for (JsonNode inner : part.get("subParts")) {
        paths.putIfAbsent(inner, path + "subParts/" + number++);
      }
      parts(part.get("subParts"), type, begun, depth);
      return;
    }
    if (part.hasNonNull("partId") && (part.hasNonNull("blobId") || part.hasNonNull("size"))) {
      throw SetErrorException.invalid(
          "a part must have either partId or blobId",
          Stream.of("partId", "blobId", "size")
              .filter(part::hasNonNull)
              .map(name -> path + name)
              .toArray(String[]::new));
    }
    PartHeaderComposer.describe(part, path, begun);
    if (part.hasNonNull("blobId")) {
      blob(part, type, begun);
    } else {
      text(part, type, begun, depth > 0);
    }
  }

  private void parts(JsonNode parts, PartContentType type, StringBuilder begun, int depth) {
    String boundary = "=_" + id + "_" + boundaries++;
    begun
        .append("Content-Type: ")
        .append(type.without("boundary"))
        .append("; boundary=\"")
        .append(boundary)
        .append("\"\r\n\r\n");
    add(begun.toString());
    for (JsonNode part : parts) {
      part(part, new StringBuilder("--" + boundary + "\r\n"), new HashSet<>(), depth + 1);
    }
    add("--" + boundary + "--\r\n");
  }

  private void add(String text) {
    pieces.add(new Text(ByteString.fromString(text, StandardCharsets.UTF_8)));
  }

  private void blob(JsonNode part, PartContentType type, StringBuilder begun) {
    begun
        .append("Content-Type: ")
        .append(type.without(part.hasNonNull("charset") ? "charset" : "boundary"));
    if (part.hasNonNull("charset")) {
      begun
          .append("; charset=")
          .append(
              PartHeaderComposer.plain(part, pathOf(part), "charset")
                  .replaceAll("[^A-Za-z0-9_.:-]", ""));
    }
    // A message within another is never encoded (RFC 2046 5.2.1).
    boolean isMessage = type.hasType("message");
    begun.append("\r\nContent-Transfer-Encoding: ").append(isMessage ? "8bit" : "base64");
    add(begun.append("\r\n\r\n").toString());
    pieces.add(new Blob(part.get("blobId").asText(), !isMessage));
  }

  /**
   * Writes a text.
   *
   * @param isWithin whether a delimiter follows, to which the last line end belongs
   */
  private void text(JsonNode part, PartContentType type, StringBuilder begun, boolean isWithin) {
    String value = "";
    if (part.hasNonNull("partId")) {
      value = value(part.get("partId").asText(), pathOf(part));
      if (part.hasNonNull("charset")) {
        throw SetErrorException.invalid(
            "a part with partId is always encoded in UTF-8", pathOf(part) + "charset");
      }
    }
    reserve(value.length());
    String lines = value.replaceAll("\r\n?|\n", "\r\n");
    byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
    boolean isPlain = isPlain(bytes);
    boolean isAscii = lines.chars().allMatch(c -> c < 0x80);
    begun.append("Content-Type: ").append(type.without("charset"));
    if (type.hasType("text")) {
      begun.append("; charset=").append(isAscii ? "us-ascii" : "utf-8");
    }
    begun.append("\r\nContent-Transfer-Encoding: ");
    begun.append(isPlain ? isAscii ? "7bit" : "8bit" : "base64");
    add(begun.append("\r\n\r\n").toString());
    pieces.add(
        new Text(
            isPlain
                ? ByteString.fromArrayUnsafe(bytes)
                : ByteString.fromArrayUnsafe(java.util.Base64.getMimeEncoder().encode(bytes))));
    if (!isPlain || isWithin) {
      add("\r\n");
    }
  }

  /** The text that a part is to have, which must be whole (RFC 8621 4.6). */
  private String value(String partId, String path) {
    JsonNode given = email.path("bodyValues").path(partId);
    if (!given.path("value").isTextual()) {
      throw SetErrorException.invalid("no body value for part " + partId, path + "partId");
    }
    String[] faults =
        Stream.of("isEncodingProblem", "isTruncated")
            .filter(name -> given.path(name).asBoolean())
            .map(name -> "bodyValues/" + partId + "/" + name)
            .toArray(String[]::new);
    if (faults.length > 0) {
      throw SetErrorException.invalid(
          "a truncated or incorrectly decoded body value cannot be sent", faults);
    }
    return given.get("value").textValue();
  }

  /** Whether lines are such as may stand in a message as they are. */
  private static boolean isPlain(byte[] bytes) {
    int line = 0;
    for (byte b : bytes) {
      line = b == '\n' ? 0 : line + 1;
      if (line > MAX_LINE_LENGTH + 1 || b == 0) {
        return false;
      }
    }
    return true;
  }
}
