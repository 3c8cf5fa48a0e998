package dev.staffetta.web.calendar;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.CalendarObject;
import dev.staffetta.ical.Instance;
import dev.staffetta.ical.TimeRange;
import dev.staffetta.ical.itip.CalendarAddress;
import dev.staffetta.ical.itip.ItipMessage;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.mail.JmapMailIds;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.Scheduling;
import dev.staffetta.ports.groupware.VisibleCollection;
import dev.staffetta.web.calendar.edit.EventEditor;
import dev.staffetta.web.calendar.edit.Occurrence;
import dev.staffetta.web.calendar.edit.Scope;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Rooms, free/busy time, and the invitation in a message. */
record SchedulingOperations(CalendarFinder calendars, Scheduling scheduling) {
  /** A series is checked for conflicts for this long from its next instance. */
  private static final Duration CONFLICT_WINDOW = Duration.ofDays(60);

  private static final int MAX_CHECKED_INSTANCES = 100;
  private static final int MAX_CONFLICTS = 5;
  private static final int MAX_BUSY_PERIODS = 500;

  CompletionStage<JsonNode> rooms(CalendarRequest request) {
    return scheduling
        .rooms(request.user())
        .thenApply(
            rooms ->
                CalendarApi.listOf(
                    "rooms",
                    rooms.stream()
                        .map(
                            room ->
                                JmapJson.object()
                                    .put("email", room.address().toString())
                                    .put("name", room.name()))));
  }

  /** How rooms would answer an event with these changes, or a new one if none is named. */
  CompletionStage<JsonNode> checkRooms(CalendarRequest request) {
    List<MailAddress> rooms =
        request.list(
            "rooms",
            Scheduling.MAX_FREE_BUSY_PEOPLE,
            room -> CalendarRequest.address(room.asText()));
    return calendars
        .find(request)
        .thenCompose(
            calendar ->
                planned(request, calendar)
                    .thenCompose(
                        event ->
                            scheduling.checkRooms(
                                request.user(),
                                calendar.collection().owner(),
                                rooms,
                                ByteString.fromArrayUnsafe(event.toBytes()),
                                request.zone())))
        .thenApply(
            checks -> CalendarApi.listOf("rooms", checks.stream().map(SchedulingOperations::json)));
  }

  /** Lists only the people whose time the user may see. */
  CompletionStage<JsonNode> freeBusy(CalendarRequest request) {
    TimeRange range = request.range();
    ZoneId zone = request.zone();
    List<String> emails =
        request.list("people", Scheduling.MAX_FREE_BUSY_PEOPLE, JsonNode::asText).stream()
            .filter(email -> CalendarAddress.parse(email).isPresent())
            .toList();
    return scheduling
        .freeBusy(
            request.user(),
            emails.stream().map(CalendarRequest::address).toList(),
            range.start(),
            range.end(),
            Optional.empty())
        .thenApply(
            found ->
                Streams.zip(
                    emails.stream(),
                    found.stream(),
                    (email, person) ->
                        person.busy().map(periods -> busy(periods, zone).put("email", email))))
        .thenApply(people -> CalendarApi.listOf("people", people.flatMap(Optional::stream)));
  }

  CompletionStage<JsonNode> inspect(CalendarRequest request) {
    return scheduling
        .inspect(request.user(), message(request))
        .thenComposeAsync(
            found -> describe(request, found.orElseThrow(SchedulingOperations::noInvitation)),
            CalendarExecutor.INSTANCE);
  }

  CompletionStage<JsonNode> answer(CalendarRequest request) {
    return scheduling
        .answer(request.user(), message(request), request.choice("answer", Scheduling.Answer.class))
        .thenApply(done -> JmapJson.object());
  }

  CompletionStage<JsonNode> apply(CalendarRequest request) {
    return (request.flag("restore")
            ? scheduling.restore(request.user(), message(request))
            : scheduling.apply(request.user(), message(request)))
        .thenApply(done -> JmapJson.object());
  }

  private static CompletionStage<CalendarObject> planned(
      CalendarRequest request, UserCalendar calendar) {
    if (!calendar.collection().mayWrite()) {
      throw new Refusal(Refusal.Code.NOPERM, "you may not book rooms for this calendar");
    }
    EventEditor editor = new EventEditor(calendar.attendees(), Instant.now());
    return request.text("name").isEmpty()
        ? CompletableFuture.supplyAsync(
            () -> editor.create(UUID.randomUUID().toString(), request.changes(), request.zone()),
            CalendarExecutor.INSTANCE)
        : calendar
            .read(request.text("name"))
            .thenApplyAsync(
                stored ->
                    editor
                        .edit(
                            EventQueries.occurrence(stored, request), Scope.ALL, request.changes())
                        .object(),
                CalendarExecutor.INSTANCE);
  }

  private static ObjectNode json(Scheduling.RoomCheck check) {
    return JmapJson.object()
        .put("email", check.room().toString())
        .put("isCheckable", check.isCheckable())
        .put("conflictCount", check.conflicts().size())
        .set(
            "conflicts",
            JmapJson.strings(
                check.conflicts().stream().limit(MAX_CONFLICTS).map(LocalDate::toString).toList()));
  }

  private static ObjectNode busy(List<Scheduling.BusyPeriod> periods, ZoneId zone) {
    return CalendarApi.listOf(
        "busy",
        periods.stream()
            .limit(MAX_BUSY_PERIODS)
            .map(period -> EventJson.span(period.start(), period.end(), zone)));
  }

  private CompletionStage<JsonNode> describe(
      CalendarRequest request, Scheduling.Invitation invitation) {
    ObjectNode json =
        JmapJson.object()
            .put("text", invitation.calendar().utf8String())
            .put("state", invitation.state().name())
            .put("answer", invitation.answer().map(Enum::name).orElse(""))
            .put("canAnswer", invitation.canAnswer())
            .put("canApply", invitation.canApply())
            .put("isNew", invitation.isNew())
            .put("canRestore", invitation.canRestore())
            .put("previous", invitation.previous().orElse(""))
            .put("otherSender", invitation.otherSender().map(String::valueOf).orElse(""));
    List<Instance> upcoming =
        CalendarObject.tryParse(invitation.calendar().toArrayUnsafe())
            .map(object -> upcoming(object, request.zone()))
            .orElse(List.of());
    boolean takesTime =
        invitation.canAnswer()
            || (invitation.canApply() && invitation.method().equals(ItipMessage.REQUEST));
    if (!takesTime || upcoming.isEmpty()) {
      return CompletableFuture.completedStage(json);
    }
    TimeRange range =
        new TimeRange(upcoming.get(0).start(), upcoming.get(upcoming.size() - 1).end());
    EventScan scan =
        new EventScan(
            range,
            request,
            item -> !CalendarObject.uidOf(item).equals(Optional.of(invitation.uid())),
            events ->
                events.stream()
                    .filter(each -> conflicts(each, upcoming))
                    .limit(1)
                    .map(EventJson::summary));
    return calendars
        .scan(request.user(), VisibleCollection::isOwn, scan)
        .thenApply(
            found -> {
              if (found.isComplete() || !found.items().isEmpty()) {
                json.putArray("conflicts")
                    .addAll(
                        found.items().stream()
                            .sorted(Comparator.comparing(each -> each.get("start").asText()))
                            .limit(MAX_CONFLICTS)
                            .toList());
              }
              return json;
            });
  }

  private static List<Instance> upcoming(CalendarObject object, ZoneId zone) {
    Instant now = Instant.now();
    Instant from =
        object.items().stream()
            .flatMap(item -> item.time("DTSTART").stream())
            .map(start -> object.instant(start, zone))
            .min(Comparator.naturalOrder())
            .filter(now::isBefore)
            .orElse(now);
    return object
        .instances(new TimeRange(from, from.plus(CONFLICT_WINDOW)), zone)
        .instances()
        .stream()
        .limit(MAX_CHECKED_INSTANCES)
        .toList();
  }

  private static boolean conflicts(EventJson other, List<Instance> invited) {
    Occurrence event = other.event();
    TimeRange taken = new TimeRange(event.instance().start(), event.instance().end());
    return !event.item().has("TRANSP", "TRANSPARENT")
        && other.calendar().attends(event)
        && invited.stream().anyMatch(instance -> taken.overlaps(instance.start(), instance.end()));
  }

  private static ContentId message(CalendarRequest request) {
    return JmapMailIds.parseEmailId(request.text("email"))
        .orElseThrow(SchedulingOperations::noInvitation);
  }

  private static Refusal noInvitation() {
    return new Refusal(Refusal.Code.NONEXISTENT, "there is no such invitation");
  }
}
