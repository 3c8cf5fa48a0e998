package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.EmailList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Removes unchanged immutable properties from email patches. Clients may send back whole emails as
 * they received them, with their changes applied; an immutable property is not an error in a patch
 * if its value is unchanged (RFC 8620 5.3).
 */
final class ImmutablePropertyFilter {
  private static final Set<String> MUTABLE_PROPERTIES = Set.of("keywords", "mailboxIds");
  private static final Set<String> BODY_PART_PROPERTIES =
      Set.of("bodyStructure", "textBody", "htmlBody", "attachments");

  private ImmutablePropertyFilter() {}

  /** Returns the call with unchanged immutable properties removed from its patches. */
  static CompletionStage<SetArguments> removeUnchanged(
      SetArguments call, EmailList emails, JmapCallContext context) {
    Map<String, ObjectNode> update = new LinkedHashMap<>(call.update());
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (Email mail : emails.mails()) {
      String id = JmapMailIds.of(mail.id());
      ObjectNode patch = update.getOrDefault(id, JmapJson.object());
      List<String> immutable =
          patch.properties().stream()
              .map(Map.Entry::getKey)
              .filter(ImmutablePropertyFilter::isImmutable)
              .toList();
      if (!immutable.isEmpty()) {
        all =
            all.thenCompose(
                    before ->
                        EmailGet.write(
                            new EmailList(emails.state(), List.of(mail)),
                            request(patch, immutable),
                            context))
                .thenAccept(
                    written ->
                        written.forEach(
                            current -> update.put(id, without(patch, immutable, current))));
      }
    }
    return all.thenApply(
        done -> new SetArguments(call.ifInState(), call.create(), update, call.destroy()));
  }

  private static boolean isImmutable(String property) {
    return !MUTABLE_PROPERTIES.contains(property)
        && (EmailPropertySelection.NON_HEADER_PROPERTIES.contains(property)
            || HeaderProperty.isHeaderProperty(property));
  }

  /**
   * Selects the same properties as the client sent, including its subset of body part properties.
   */
  private static EmailPropertySelection request(ObjectNode patch, List<String> immutable) {
    Set<String> bodyProperties = new TreeSet<>();
    BODY_PART_PROPERTIES.forEach(body -> addNames(patch.path(body), bodyProperties));
    ObjectNode arguments = JmapJson.object().put("fetchAllBodyValues", true);
    arguments.set("properties", JmapJson.strings(immutable));
    arguments.set(
        "bodyProperties",
        JmapJson.strings(bodyProperties.stream().filter(BodyPartJsonWriter::isProperty).toList()));
    return EmailPropertySelection.of(new MethodArguments(arguments), immutable);
  }

  private static void addNames(JsonNode parts, Set<String> names) {
    if (parts.isArray()) {
      parts.forEach(part -> addNames(part, names));
    } else if (parts.isObject()) {
      parts.properties().stream()
          // A multipart always has subParts; a leaf has it, as null, only if it was requested.
          .filter(each -> !each.getValue().isArray() || !each.getKey().equals("subParts"))
          .forEach(each -> names.add(each.getKey()));
      addNames(parts.path("subParts"), names);
    }
  }

  private static ObjectNode without(ObjectNode patch, List<String> immutable, ObjectNode current) {
    return patch
        .deepCopy()
        .remove(
            immutable.stream()
                .filter(
                    name ->
                        name.equals("bodyValues")
                            ? bodyValuesMatch(patch.get(name), current.path(name))
                            : JmapJson.isSame(patch.get(name), current.path(name)))
                .toList());
  }

  /**
   * Whether the client's body values match the stored ones; it may have only some, and those
   * truncated (RFC 8621 4.1.4).
   */
  private static boolean bodyValuesMatch(JsonNode clientValues, JsonNode all) {
    return clientValues.isObject()
        && clientValues.properties().stream()
            .allMatch(
                text -> {
                  String part = text.getValue().path("value").asText();
                  String whole = all.path(text.getKey()).path("value").asText();
                  return all.has(text.getKey())
                      && (text.getValue().path("isTruncated").asBoolean()
                          ? whole.startsWith(part)
                          : whole.equals(part));
                });
  }
}
