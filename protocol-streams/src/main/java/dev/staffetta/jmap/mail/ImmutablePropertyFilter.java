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
  private static final Set<String> MUTABLE = Set.of("keywords", "mailboxIds");
  private static final Set<String> BODIES =
      Set.of("bodyStructure", "textBody", "htmlBody", "attachments");

  private ImmutablePropertyFilter() {}

  /** The same call, whose patches say nothing that is so for ever. */
  static CompletionStage<SetArguments> removeUnchanged(
      SetArguments call, EmailList there, JmapCallContext context) {
    Map<String, ObjectNode> update = new LinkedHashMap<>(call.update());
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (Email mail : there.mails()) {
      String id = JmapMailIds.of(mail.id());
      ObjectNode patch = update.getOrDefault(id, JmapJson.object());
      List<String> fixed =
          patch.properties().stream()
              .map(Map.Entry::getKey)
              .filter(ImmutablePropertyFilter::isFixed)
              .toList();
      if (!fixed.isEmpty()) {
        all =
            all.thenCompose(
                    before ->
                        EmailGet.write(
                            new EmailList(there.state(), List.of(mail)),
                            request(patch, fixed),
                            context))
                .thenAccept(
                    written -> written.forEach(is -> update.put(id, without(patch, fixed, is))));
      }
    }
    return all.thenApply(
        done -> new SetArguments(call.ifInState(), call.create(), update, call.destroy()));
  }

  private static boolean isFixed(String property) {
    return !MUTABLE.contains(property)
        && (EmailPropertySelection.NON_HEADER_PROPERTIES.contains(property)
            || HeaderProperty.isHeaderProperty(property));
  }

  /** Asks for them as the client has them, which may have asked for little of each part. */
  private static EmailPropertySelection request(ObjectNode patch, List<String> fixed) {
    Set<String> ofParts = new TreeSet<>();
    BODIES.forEach(body -> addNames(patch.path(body), ofParts));
    ObjectNode arguments = JmapJson.object().put("fetchAllBodyValues", true);
    arguments.set("properties", JmapJson.strings(fixed));
    arguments.set(
        "bodyProperties",
        JmapJson.strings(ofParts.stream().filter(BodyPartJsonWriter::isProperty).toList()));
    return EmailPropertySelection.of(new MethodArguments(arguments), fixed);
  }

  private static void addNames(JsonNode parts, Set<String> names) {
    if (parts.isArray()) {
      parts.forEach(part -> addNames(part, names));
    } else if (parts.isObject()) {
      parts.properties().stream()
          // A multipart has them in any case, another part only when it is asked.
          .filter(each -> !each.getValue().isArray() || !each.getKey().equals("subParts"))
          .forEach(each -> names.add(each.getKey()));
      addNames(parts.path("subParts"), names);
    }
  }

  private static ObjectNode without(ObjectNode patch, List<String> fixed, ObjectNode is) {
    return patch
        .deepCopy()
        .remove(
            fixed.stream()
                .filter(
                    name ->
                        name.equals("bodyValues")
                            ? areTexts(patch.get(name), is.path(name))
                            : JmapJson.isSame(patch.get(name), is.path(name)))
                .toList());
  }

  /** Of the texts a client has some, and of each perhaps the start (RFC 8621 4.1.4). */
  private static boolean areTexts(JsonNode given, JsonNode all) {
    return given.isObject()
        && given.properties().stream()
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
