package dev.staffetta.groupware.scheduling;

import dev.staffetta.async.Stages;
import dev.staffetta.dav.cal.CalendarProperties;
import dev.staffetta.ical.BusyPeriod;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.CalendarObject;
import dev.staffetta.ical.FreeBusy;
import dev.staffetta.ical.TimeRange;
import dev.staffetta.ical.WorkBudget;
import dev.staffetta.ical.itip.CalendarAddress;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.ical.itip.RoomOccupancy;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.groupware.CollectionInfo;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.ports.groupware.TimeSpan;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.util.ByteString;

/** Reads one account's busy time in a range, mostly from the index. For one use. */
final class BusyTimeReader {

  private static final int MAX_PERIODS = 100_000;

  private final GroupwareStore store;
  private final CalendarUsers users;
  private final AccountId account;
  private final TimeRange range;
  private final Optional<EventMask> mask;
  private final WorkBudget budget;
  private final List<BusyPeriod> periods = new ArrayList<>();
  private Optional<RoomOccupancy> room = Optional.empty();

  /** The attendees who have declined something, by whether they are this account. */
  private final Map<MailAddress, Boolean> isOwn = new ConcurrentHashMap<>();

  BusyTimeReader(
      GroupwareStore store,
      CalendarUsers users,
      AccountId account,
      TimeRange range,
      Optional<EventMask> mask,
      WorkBudget budget) {
    this.store = store;
    this.users = users;
    this.account = account;
    this.range = range;
    this.mask = mask;
    this.budget = budget;
    isOwn.put(account.mailAddress(), true);
  }

  /** Empty if the range has too many events. */
  CompletionStage<Optional<List<BusyPeriod>>> read(List<CollectionInfo> calendars) {
    return Stages.each(
            calendars.stream().filter(calendar -> calendar.objectCount() > 0).toList(), this::scan)
        .thenApplyAsync(
            done -> isOverLimit() ? Optional.empty() : Optional.of(FreeBusy.merge(periods)),
            CalendarExecutor.INSTANCE);
  }

  /** Adds a room's bookings to {@code taken}, and returns whether it has read them all. */
  CompletionStage<Boolean> readBookings(List<CollectionInfo> calendars, RoomOccupancy taken) {
    room = Optional.of(taken);
    return read(calendars).thenApply(Optional::isPresent);
  }

  private CompletionStage<Void> scan(CollectionInfo calendar) {
    Selection candidates =
        new Selection.During(calendar.number(), new TimeSpan(range.start(), range.end()));
    return Stages.repeat(
        "",
        cursor ->
            store
                .list(account, candidates, cursor)
                .thenComposeAsync(
                    slice ->
                        addListed(calendar, slice.items())
                            .thenApply(done -> slice.next().filter(any -> !isOverLimit())),
                    CalendarExecutor.INSTANCE));
  }

  /** Charges for bodies before it reads them, since a request reads many accounts at once. */
  private CompletionStage<Void> addListed(CollectionInfo calendar, List<ObjectInfo> events) {
    List<CalendarObject> summaries = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    long largestBytes = 0;
    for (ObjectInfo event : events) {
      ByteString summary = event.index().summary();
      if (summary.isEmpty()) {
        budget.charge(event.sizeInBytes());
        unread.add(event.name());
        largestBytes = Math.max(largestBytes, event.sizeInBytes());
      } else {
        budget.charge(summary.size());
        parseUnlessMasked(event, summary).ifPresent(summaries::add);
      }
    }
    MemoryBudget memory = MemoryBudget.node();
    // The request that asks may itself hold half of the budget.
    long bytes = Math.min(GroupwareLimits.memoryToParse(largestBytes), memory.limitInBytes() / 3);
    return add(calendar, summaries)
        .thenCompose(
            done ->
                memory.run(
                    MemoryUse.CONTACTS,
                    account.key(),
                    bytes,
                    reserved -> addBodies(calendar, unread)));
  }

  private CompletionStage<Void> addBodies(CollectionInfo calendar, List<String> names) {
    return names.isEmpty() || isOverLimit()
        ? Stages.done()
        : Stages.repeat(
            "",
            cursor ->
                store
                    .read(account, new Selection.Named(calendar.number(), names), cursor)
                    .thenComposeAsync(
                        slice ->
                            add(
                                    calendar,
                                    slice.items().stream()
                                        .flatMap(
                                            each ->
                                                parseUnlessMasked(each.info(), each.body())
                                                    .stream())
                                        .toList())
                                .thenApply(done -> slice.next().filter(any -> !isOverLimit())),
                        CalendarExecutor.INSTANCE));
  }

  private Optional<CalendarObject> parseUnlessMasked(ObjectInfo info, ByteString text) {
    return CalendarObject.tryParse(text.toArrayUnsafe())
        .filter(event -> mask.isEmpty() || !mask.get().covers(account, info, event));
  }

  private CompletionStage<Void> add(CollectionInfo calendar, List<CalendarObject> events) {
    ZoneId zone = room.map(RoomOccupancy::zone).orElseGet(() -> CalendarProperties.zone(calendar));
    Predicate<String> isOwner = uri -> CalendarAddress.parse(uri).map(isOwn::get).orElse(false);
    return lookUpDeclined(events)
        .thenAcceptAsync(
            done ->
                events.forEach(
                    event ->
                        periods.addAll(
                            FreeBusy.periods(
                                event,
                                range,
                                zone,
                                isOwner,
                                budget,
                                instance -> room.ifPresent(taken -> taken.add(event, instance))))),
            CalendarExecutor.INSTANCE);
  }

  private CompletionStage<?> lookUpDeclined(List<CalendarObject> events) {
    List<MailAddress> unknown =
        events.stream()
            .flatMap(event -> event.items().stream())
            .flatMap(item -> item.properties("ATTENDEE").stream())
            .filter(attendee -> attendee.hasParameter("PARTSTAT", "DECLINED"))
            .flatMap(attendee -> CalendarAddress.of(attendee).stream())
            .filter(address -> !isOwn.containsKey(address))
            .distinct()
            .limit(Meeting.MAX_ATTENDEES - isOwn.size())
            .toList();
    return Stages.mapInBatches(
        unknown,
        address -> users.isOwn(account, address).thenAccept(found -> isOwn.put(address, found)));
  }

  private boolean isOverLimit() {
    return budget.isExhausted() || periods.size() > MAX_PERIODS;
  }
}
