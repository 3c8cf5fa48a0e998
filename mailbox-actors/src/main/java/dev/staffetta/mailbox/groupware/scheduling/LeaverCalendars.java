package dev.staffetta.mailbox.groupware.scheduling;

import static dev.staffetta.dav.ical.CalendarExecutor.compute;

import com.google.common.base.Ascii;
import dev.staffetta.core.async.Sequential;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.MailAddress;
import dev.staffetta.dav.cal.CalendarProperties;
import dev.staffetta.dav.ical.itip.LeaverMeeting;
import dev.staffetta.dav.ical.itip.Meeting;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.Home;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.Precondition;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.ports.groupware.Slice;
import dev.staffetta.ports.groupware.StoredObject;
import dev.staffetta.ports.groupware.TimeSpan;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the future meetings in which a leaver still has a part. It reads no past events, and none
 * without an organizer. Its methods wait.
 */
public record LeaverCalendars(MeetingStore meetings, CalendarUsers users) {

  /**
   * One of them.
   *
   * @param id of its object in the leaver's calendars
   * @param title empty for a private meeting
   * @param rooms that it has invited, if the leaver organizes it
   */
  public record Summary(
      long id,
      String title,
      Instant next,
      boolean isOrganizer,
      boolean isPrivate,
      List<MailAddress> rooms) {}

  record Found(AccountId leaver, ObjectInfo info, LeaverMeeting meeting) {
    /** An id that is the same in each attempt. */
    UUID idOf(String label) {
      String name =
          String.join(
              "\n",
              leaver.key(),
              meeting.meeting().uid(),
              meeting.next().start().toString(),
              label);
      return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** The first meetings with an id above {@code afterId}, by ascending id. */
  public List<Summary> list(AccountId leaver, Instant cutoff, long afterId, int limit) {
    return stream(leaver, cutoff, afterId).limit(limit).map(this::describe).toList();
  }

  /** The first meetings that an account organizes. */
  public List<Summary> listOrganized(AccountId leaver, Instant cutoff, int limit) {
    return stream(leaver, cutoff, 0)
        .filter(found -> found.meeting().isOrganizer())
        .limit(limit)
        .map(this::describe)
        .toList();
  }

  /** The meetings with an id above {@code afterId}, by ascending id. They are read on demand. */
  Stream<Found> stream(AccountId leaver, Instant cutoff, long afterId) {
    Home home = meetings.home(leaver);
    TimeSpan future = new TimeSpan(cutoff, Instant.MAX);
    List<Long> ids =
        home.ofKind(CollectionKind.CALENDAR).stream()
            .filter(calendar -> calendar.objectCount() > 0)
            .map(calendar -> new Selection.During(calendar.number(), future))
            .flatMap(during -> Slice.items(cursor -> meetings.store().list(leaver, during, cursor)))
            .filter(LeaverCalendars::mayBeMeeting)
            .map(ObjectInfo::id)
            .filter(id -> id > afterId)
            .distinct()
            .sorted()
            .toList();
    return ids.isEmpty() ? Stream.empty() : read(leaver, home, cutoff, ids);
  }

  /** Empty if the meeting is gone, or needs no change any more. */
  Optional<Found> find(AccountId leaver, Instant cutoff, long id) {
    return read(leaver, meetings.home(leaver), cutoff, List.of(id)).findFirst();
  }

  /** Overwrites the answers that have arrived meanwhile, and ignores a full account. */
  void replace(Found found, Meeting changed) {
    ObjectInfo info = found.info();
    Edit put =
        compute(
            () ->
                MeetingStore.put(
                    info.collection(), info.name(), Precondition.NONE, changed, Optional.empty()));
    meetings.write(found.leaver(), List.of(new Edit.WaiveQuota(Meeting.MAX_BYTES), put));
  }

  /** An event's summary has its organizer; a large event has no summary. */
  private static boolean mayBeMeeting(ObjectInfo event) {
    String summary = event.index().summary().utf8String();
    return summary.isEmpty() || Ascii.toUpperCase(summary).contains("ORGANIZER");
  }

  private Stream<Found> read(AccountId leaver, Home home, Instant cutoff, List<Long> ids) {
    return Slice.items(cursor -> meetings.store().read(leaver, new Selection.WithIds(ids), cursor))
        .flatMap(object -> parse(leaver, home, cutoff, object).stream());
  }

  private Optional<Found> parse(AccountId leaver, Home home, Instant cutoff, StoredObject object) {
    Optional<Meeting> meeting = compute(() -> Meeting.parse(object.body()));
    if (meeting.isEmpty()) {
      return Optional.empty();
    }
    ZoneId zone =
        home.find(object.info().collection()).map(CalendarProperties::zone).orElse(ZoneOffset.UTC);
    Set<MailAddress> own = users.own(leaver, List.of(meeting.get()));
    return compute(() -> LeaverMeeting.of(meeting.get(), own, cutoff, zone))
        .map(open -> new Found(leaver, object.info(), open));
  }

  private Summary describe(Found found) {
    LeaverMeeting open = found.meeting();
    List<MailAddress> local =
        open.meeting().attendees().stream()
            .filter(each -> open.isOrganizer() && each.domain().equals(found.leaver().domain()))
            .limit(Meeting.MAX_ATTENDEES)
            .toList();
    return new Summary(
        found.info().id(),
        open.isPrivate() ? "" : found.info().index().title(),
        open.next().start(),
        open.isOrganizer(),
        open.isPrivate(),
        Sequential.filter(local, this::isRoom));
  }

  private boolean isRoom(MailAddress address) {
    try {
      return users.ownerOf(address).filter(users::isRoom).isPresent();
    } catch (RuntimeException _) {
      // Only for display, so an unavailable guest must not stop the list.
      return false;
    }
  }
}
