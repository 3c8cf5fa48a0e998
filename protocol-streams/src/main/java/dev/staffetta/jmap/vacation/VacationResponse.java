package dev.staffetta.jmap.vacation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.PatchObject;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.model.VacationSettings;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;

/** The VacationResponse object, of which each account has exactly one (RFC 8621 8). */
final class VacationResponse {
  static final String ID = "singleton";

  static final List<String> PROPERTIES =
      List.of("id", "isEnabled", "fromDate", "toDate", "subject", "textBody", "htmlBody");

  private VacationResponse() {}

  static ObjectNode json(VacationSettings notice) {
    return JmapJson.object()
        .put("id", ID)
        .put("isEnabled", notice.isEnabled())
        .put("fromDate", notice.from().map(Instant::toString).orElse(null))
        .put("toDate", notice.until().map(Instant::toString).orElse(null))
        .put("subject", notice.subject().orElse(null))
        .put("textBody", notice.text().orElse(null))
        .put("htmlBody", notice.html().orElse(null));
  }

  static String state(VacationSettings notice) {
    return Hashing.sha256().hashBytes(JmapJson.write(json(notice))).toString().substring(0, 16);
  }

  /** As a client wants it; fails with {@link SetErrorException}. */
  static VacationSettings applyPatch(VacationSettings before, ObjectNode patch) {
    ObjectNode old = json(before);
    ObjectNode wanted;
    try {
      wanted = PatchObject.apply(old, PatchObject.withoutUnchanged(old, patch));
    } catch (PatchObject.InvalidPatchException e) {
      throw new SetErrorException(e.error());
    }
    List<String> unknown =
        wanted.properties().stream()
            .map(each -> each.getKey())
            .filter(name -> !PROPERTIES.contains(name))
            .toList();
    if (!unknown.isEmpty()) {
      throw SetErrorException.invalid("unknown property", unknown.toArray(String[]::new));
    }
    if (!wanted.path("id").asText().equals(ID)) {
      throw SetErrorException.invalid("this property cannot be changed", "id");
    }
    if (!wanted.path("isEnabled").isBoolean()) {
      throw SetErrorException.invalid("must be true or false", "isEnabled");
    }
    return new VacationSettings(
        wanted.path("isEnabled").booleanValue(),
        date(wanted, "fromDate"),
        date(wanted, "toDate"),
        text(wanted, "subject"),
        text(wanted, "textBody"),
        text(wanted, "htmlBody"));
  }

  private static Optional<String> text(ObjectNode object, String name) {
    JsonNode value = object.path(name);
    if (!value.isNull() && !value.isTextual()) {
      throw SetErrorException.invalid("must be a string or null", name);
    }
    return Optional.ofNullable(value.textValue());
  }

  /** RFC 8620 1.4, UTCDate. */
  private static Optional<Instant> date(ObjectNode object, String name) {
    return text(object, name)
        .map(
            text -> {
              try {
                if (text.endsWith("Z")) {
                  return Instant.parse(text);
                }
              } catch (DateTimeParseException e) {
                // The same answer.
              }
              throw SetErrorException.invalid("must be a date such as 2026-01-02T03:04:05Z", name);
            });
  }
}
