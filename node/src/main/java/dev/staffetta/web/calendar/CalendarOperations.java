package dev.staffetta.web.calendar;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.staffetta.async.Stages;
import dev.staffetta.dav.DavPaths;
import dev.staffetta.dav.schedule.DefaultAlarms;
import dev.staffetta.ical.itip.CalendarAddress;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Sharing;
import dev.staffetta.ports.groupware.CalendarLinks;
import dev.staffetta.ports.groupware.CollectionGrant;
import dev.staffetta.ports.groupware.CollectionId;
import dev.staffetta.ports.groupware.CollectionInfo;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.Permission;
import dev.staffetta.ports.groupware.VisibleCollection;
import dev.staffetta.ports.groupware.WriteOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The operations on calendars themselves: listing, properties, grants and the published link. */
record CalendarOperations(CalendarFinder calendars, Sharing sharing, CalendarLinks links) {
  private static final String COLOR = "{http://apple.com/ns/ical/}calendar-color";
  private static final Pattern COLOR_VALUE = Pattern.compile("#\\p{XDigit}{6}(\\p{XDigit}{2})?");
  private static final int MAX_NAME_LENGTH = 200;

  CompletionStage<JsonNode> list(CalendarRequest request) {
    return calendars
        .list(request.user())
        .thenApply(
            all ->
                CalendarApi.listOf(
                        "calendars",
                        all.collections().stream().map(each -> json(request.user(), each)))
                    .put(
                        "hasEvents",
                        !all.unavailable().isEmpty()
                            || all.collections().stream()
                                .anyMatch(each -> each.info().objectCount() > 0)));
  }

  CompletionStage<JsonNode> create(CalendarRequest request) {
    Edit create =
        new Edit.CreateCollection(
            CollectionKind.CALENDAR, CollectionId.ROOT, request.uid(), properties(request));
    return calendars
        .groupware()
        .write(request.user(), request.user(), List.of(create), WriteOptions.DEFAULT)
        .thenApply(done -> JmapJson.object());
  }

  CompletionStage<JsonNode> update(CalendarRequest request) {
    return calendars
        .find(request)
        .thenCompose(
            calendar ->
                calendar.write(
                    new Edit.SetCollectionProperties(
                        calendar.number(), properties(request), Set.of())))
        .thenApply(done -> JmapJson.object());
  }

  CompletionStage<JsonNode> delete(CalendarRequest request) {
    return calendars
        .find(request)
        .thenCompose(calendar -> calendar.write(new Edit.DeleteCollection(calendar.number())))
        .thenApply(done -> JmapJson.object());
  }

  /** Without {@code minutes}, new and accepted events get no reminder. */
  CompletionStage<JsonNode> setDefaultReminder(CalendarRequest request) {
    Optional<Integer> minutes =
        request.optional("minutes", name -> request.json().get(name).asInt(-1));
    if (minutes.filter(value -> value < 0 || value > DefaultAlarms.MAX_MINUTES).isPresent()) {
      throw CalendarRequest.invalid("minutes", "a number from 0 to " + DefaultAlarms.MAX_MINUTES);
    }
    return calendars
        .groupware()
        .write(
            request.user(),
            request.user(),
            List.of(DefaultAlarms.edit(minutes)),
            WriteOptions.DEFAULT)
        .thenApply(done -> JmapJson.object());
  }

  CompletionStage<JsonNode> showSharing(CalendarRequest request) {
    return sharingAfter(request, id -> Stages.done());
  }

  CompletionStage<JsonNode> share(CalendarRequest request) {
    Permission permission = request.choice("permission", Permission.class);
    return sharingAfter(
        request,
        id ->
            grantee(request, id)
                .thenCompose(
                    grantee ->
                        calendars.groupware().share(request.user(), id, grantee, permission)));
  }

  CompletionStage<JsonNode> publish(CalendarRequest request) {
    return sharingAfter(
        request,
        id ->
            links.publish(
                request.user(),
                request.login().orElseThrow(),
                id.number(),
                request.flag("isFreeBusyOnly")));
  }

  CompletionStage<JsonNode> unpublish(CalendarRequest request) {
    return sharingAfter(request, id -> links.revoke(request.user(), id.number()));
  }

  /** A present grantee is found even if the user could no longer share with them. */
  private CompletionStage<AccountId> grantee(CalendarRequest request, CollectionId id) {
    String address = request.text("address");
    return calendars
        .groupware()
        .grants(request.user(), id)
        .thenCombine(
            CalendarAddress.parse(address)
                .map(parsed -> sharing.findPrincipal(request.user(), parsed))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty())),
            (grants, principal) ->
                principal
                    .filter(found -> !found.equals(request.user()))
                    .or(
                        () ->
                            grants.stream()
                                .map(CollectionGrant::grantee)
                                .filter(each -> each.address().equals(address))
                                .findFirst())
                    .orElseThrow(
                        () -> new Refusal(Refusal.Code.NONEXISTENT, "there is no such account")));
  }

  private CompletionStage<JsonNode> sharingAfter(
      CalendarRequest request, Function<CollectionId, CompletionStage<?>> change) {
    return calendars
        .find(request)
        .thenCompose(
            calendar -> {
              // Links name a calendar by its number alone, and numbers repeat between accounts.
              if (!calendar.collection().isOwn()) {
                throw new Refusal(Refusal.Code.NOPERM, "only its owner can share a calendar");
              }
              CollectionId id = calendar.collection().id();
              return change.apply(id).thenCompose(done -> sharingOf(request.user(), id));
            });
  }

  private CompletionStage<JsonNode> sharingOf(AccountId user, CollectionId id) {
    return calendars
        .groupware()
        .grants(user, id)
        .thenCombine(
            links.links(user),
            (grants, byNumber) -> {
              ObjectNode json =
                  CalendarApi.listOf("grants", grants.stream().map(CalendarOperations::json));
              Optional.ofNullable(byNumber.get(id.number()))
                  .ifPresent(
                      link ->
                          json.putObject("link")
                              .put("path", link.path())
                              .put("isFreeBusyOnly", link.isFreeBusyOnly()));
              return json;
            });
  }

  private static Map<String, String> properties(CalendarRequest request) {
    Map<String, String> properties = new HashMap<>();
    request
        .optional("name", field -> name(request.text(field, MAX_NAME_LENGTH)))
        .ifPresent(name -> properties.put(CollectionInfo.DISPLAY_NAME, name));
    request
        .optional("color", request::text)
        .ifPresent(
            text ->
                properties.put(
                    COLOR,
                    color(text)
                        .orElseThrow(
                            () -> CalendarRequest.invalid("color", "of the form #rrggbb"))));
    return properties;
  }

  private static String name(String text) {
    String name = CharMatcher.whitespace().trimFrom(text.replaceAll("\\p{Cc}", " "));
    if (name.isEmpty()) {
      throw CalendarRequest.invalid("name", "more than spaces");
    }
    return name;
  }

  /** The page puts it into a style, and CalDAV clients can store any text. */
  private static Optional<String> color(String text) {
    return Optional.of(text.strip())
        .filter(COLOR_VALUE.asMatchPredicate())
        .map(color -> Ascii.toLowerCase(color.substring(0, 7)));
  }

  /** The page names these itself: in the user's language, or after the owner. */
  private static boolean isUnnamed(VisibleCollection calendar) {
    String suffix = calendar.isOwn() ? "" : " (" + calendar.owner().address() + ")";
    return calendar.id().isDefault()
        && calendar.info().displayName().equalsIgnoreCase("calendar" + suffix);
  }

  private static ObjectNode json(CollectionGrant grant) {
    return JmapJson.object()
        .put("address", grant.grantee().address())
        .put("permission", grant.permission().name())
        .put("teamPermission", grant.teamPermission().name());
  }

  private static ObjectNode json(AccountId user, VisibleCollection calendar) {
    CollectionInfo info = calendar.info();
    ObjectNode json = JmapJson.object();
    DefaultAlarms.ofAccount(info)
        .filter(any -> calendar.isOwn())
        .map(alarms -> DefaultAlarms.minutes(alarms).map(String::valueOf).orElse(""))
        .ifPresent(minutes -> json.put("defaultReminder", minutes));
    return json.put("id", info.name())
        .put("name", isUnnamed(calendar) ? "" : EventJson.shortened(info.displayName()))
        .put("color", color(info.properties().getOrDefault(COLOR, "")).orElse(""))
        .put("permission", calendar.permission().name())
        .put("owner", calendar.owner().address())
        .put("isDefault", calendar.id().isDefault())
        .put("token", info.token().toString())
        .put("path", DavPaths.collection(user, CollectionKind.CALENDAR, info.name()));
  }
}
