package dev.staffetta.groupware.scheduling;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.dav.cal.CalendarProperties;
import dev.staffetta.groupware.scheduling.CalendarUsers.Organizer;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.WorkBudget;
import dev.staffetta.ical.itip.Dispatch;
import dev.staffetta.ical.itip.InvitationMerge.Origin;
import dev.staffetta.ical.itip.ItipMessage;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.ical.itip.MergeResult;
import dev.staffetta.ical.itip.ReplyMerge;
import dev.staffetta.ical.itip.RoomBooking;
import dev.staffetta.ical.itip.RoomOccupancy;
import dev.staffetta.ical.itip.ScheduledChange;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.CollectionId;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.Home;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.Precondition;
import dev.staffetta.ports.groupware.Scheduling.State;
import dev.staffetta.ports.groupware.WriteResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Applies an authenticated message to its recipient's calendars. The event, the inbox item, the
 * receipt and a room's reply are one write, so a repeated delivery changes nothing.
 */
public final class ItipDelivery {

  /** Showing each reply to all others takes a number of writes that grows with the square. */
  private static final int MAX_REFRESHED_ATTENDEES = 30;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /** What a reply or cancellation may add to an event in a full account. */
  private static final int MAX_BYTES_OVER_QUOTA = 64 << 10;

  /**
   * A message whose originator the caller has verified.
   *
   * @param isLocal whether an account of this cluster has sent it
   * @param isInOrder whether it comes straight from the originator's outgoing records
   */
  record Incoming(
      ItipMessage message,
      MailAddress originator,
      String receipt,
      boolean isLocal,
      boolean isInOrder) {}

  /** A copy that a message changes. */
  private record Update(CalendarView view, Meeting merged) {
    Edit toEdit(ItipMessage message) {
      MeetingStore.Copy copy = view.copy().orElseThrow();
      return message.is(ItipMessage.REPLY) ? copy.amend(merged) : copy.replace(merged);
    }
  }

  private final MeetingStore meetings;
  private final CalendarUsers users;
  private final InstantSource clock;

  /**
   * The last delivery in progress to each account. Concurrent ones would only undo each other's
   * work.
   */
  private final Map<AccountId, CompletionStage<Void>> turns = new ConcurrentHashMap<>();

  public ItipDelivery(MeetingStore meetings, CalendarUsers users, InstantSource clock) {
    this.meetings = meetings;
    this.users = users;
    this.clock = clock;
  }

  public MeetingStore meetings() {
    return meetings;
  }

  CalendarUsers users() {
    return users;
  }

  InstantSource clock() {
    return clock;
  }

  CompletionStage<State> deliver(AccountId account, boolean isRoom, Incoming incoming) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    long queuedNanos = System.nanoTime();
    return Objects.requireNonNullElseGet(turns.put(account, turn), Stages::done)
        .thenComposeAsync(
            ready -> {
              if (System.nanoTime() - queuedNanos > MAX_WAIT.toNanos()) {
                throw new Refusal(
                    Refusal.Code.UNAVAILABLE, "the calendar is receiving too many messages");
              }
              return apply(account, isRoom, incoming);
            },
            CalendarExecutor.INSTANCE)
        .whenComplete(
            (state, failure) -> {
              turns.remove(account, turn);
              turn.complete(null);
            });
  }

  private CompletionStage<State> apply(AccountId account, boolean isRoom, Incoming incoming) {
    return MeetingStore.retry(
        () ->
            CalendarView.read(meetings, users, account, incoming.message)
                .thenCompose(
                    views ->
                        incoming.message.is(ItipMessage.REPLY)
                            ? Stages.map(
                                views,
                                view ->
                                    new InvitedLists(users, account)
                                        .admit(view, incoming.originator))
                            : completedStage(views))
                .thenComposeAsync(
                    views ->
                        organizerOf(views, incoming)
                            .thenComposeAsync(
                                organizer -> attempt(views, isRoom, incoming, organizer),
                                CalendarExecutor.INSTANCE),
                    CalendarExecutor.INSTANCE));
  }

  private CompletionStage<Organizer> organizerOf(List<CalendarView> views, Incoming incoming) {
    if (incoming.message.is(ItipMessage.REPLY)
        || (views.stream().allMatch(view -> view.organizerId().isEmpty()) && !incoming.isLocal)) {
      return completedStage(Organizer.UNKNOWN);
    }
    return users
        .organizerAt(incoming.originator)
        .thenApply(found -> new Organizer(found.id(), found.isHosted() || incoming.isLocal));
  }

  private CompletionStage<State> attempt(
      List<CalendarView> views, boolean isRoom, Incoming incoming, Organizer organizer) {
    SchedulingInbox inbox =
        new SchedulingInbox(meetings, views.get(0).home().find(CollectionId.INBOX).orElseThrow());
    if (inbox.has(incoming.receipt)) {
      return completedStage(State.APPLIED);
    }
    ItipMessage message = incoming.message;
    List<MergeResult> results =
        views.stream().map(view -> merge(view, incoming, organizer)).toList();
    List<Update> updates =
        Streams.zip(
                views.stream(),
                results.stream(),
                (view, result) -> result.merged().map(merged -> new Update(view, merged)))
            .flatMap(Optional::stream)
            .toList();
    if (updates.isEmpty()) {
      return completedStage(results.get(0).state());
    }
    CalendarView view = updates.get(0).view;
    Meeting merged = updates.get(0).merged;
    List<Edit> ofOtherCopies =
        updates.stream().skip(1).map(other -> other.toEdit(message)).toList();
    CompletionStage<List<Edit>> change =
        edits(view, isRoom, incoming, merged).thenApply(edits -> concat(edits, ofOtherCopies));
    return inbox
        .add(incoming.receipt, message)
        .thenCombine(change, ItipDelivery::concat)
        .thenCompose(edits -> meetings.store().write(view.account(), edits))
        .exceptionallyCompose(
            failure -> {
              if (Refusal.of(failure).code() != Refusal.Code.OVERQUOTA
                  || message.is(ItipMessage.REQUEST)
                  || view.copy().isEmpty()) {
                return failedStage(failure);
              }
              List<Edit> receipt =
                  concat(
                      inbox.addReceipt(incoming.receipt),
                      List.of(new Edit.WaiveQuota(MAX_BYTES_OVER_QUOTA)));
              return isRoom && merged.isCancelled()
                  ? release(view.account(), view.copy().get().info())
                  : change.thenCompose(
                      edits -> meetings.store().write(view.account(), concat(receipt, edits)));
            })
        .thenApply(written -> State.APPLIED);
  }

  private static MergeResult merge(CalendarView view, Incoming incoming, Organizer organizer) {
    ItipMessage message = incoming.message;
    if (message.is(ItipMessage.REPLY)) {
      return view.mergeReply(
          message, new ReplyMerge(incoming.originator, incoming.isInOrder, false)::apply);
    }
    return view.isOrganizedBy(incoming.originator, message)
        ? view.mergeInvitation(
            message, incoming.isInOrder ? Origin.LOCAL : Origin.AUTHENTICATED, organizer)
        : MergeResult.unchanged(State.CONFLICT);
  }

  /** Marking a booking as cancelled takes space; deleting it does not. */
  CompletionStage<WriteResult> release(AccountId room, ObjectInfo booking) {
    return meetings
        .store()
        .write(
            room,
            List.of(
                new Edit.Delete(
                    booking.collection(), booking.name(), Precondition.etag(booking.etag()))));
  }

  private CompletionStage<List<Edit>> edits(
      CalendarView view, boolean isRoom, Incoming incoming, Meeting merged) {
    if (incoming.message.is(ItipMessage.REPLY)) {
      return completedStage(
          concat(
              List.of(view.copy().orElseThrow().amend(merged)), refresh(view, incoming, merged)));
    }
    // A cancelled instance may be the one for which a room declined the series.
    return isRoom
        ? book(view, incoming.message, merged)
        : meetings
            .save(view.account(), view.home(), view.copy(), merged)
            .thenCombine(
                completedStage(view.historyEdits(incoming.message, merged)), ItipDelivery::concat);
  }

  /** RFC 6638 4.2: the other attendees learn of a reply. */
  private static List<Edit> refresh(CalendarView view, Incoming reply, Meeting meeting) {
    List<MailAddress> others =
        meeting.attendees().stream()
            .filter(
                each ->
                    each.domain().equals(view.account().domain())
                        && !view.own().contains(each)
                        && !each.equals(reply.originator))
            .toList();
    return others.isEmpty() || others.size() > MAX_REFRESHED_ATTENDEES
        ? List.of()
        : List.of(
            new OutgoingMessage(
                    view.account(),
                    OptionalLong.empty(),
                    new Dispatch(
                        meeting.organizer().orElseThrow(),
                        others,
                        reply.message.answersOf(reply.originator)),
                    true)
                .toEdit());
  }

  /** The write fails if any of the room's calendars has changed since it was found free. */
  private CompletionStage<List<Edit>> book(CalendarView room, ItipMessage request, Meeting merged) {
    Home home = room.home();
    RoomOccupancy taken = new RoomOccupancy(CalendarProperties.roomZone(home));
    RoomBooking booking = new RoomBooking(merged, taken, clock.instant(), new WorkBudget());
    Edit unchanged =
        new Edit.RequireAccountToken(CollectionKind.CALENDAR, home.token(CollectionKind.CALENDAR));
    EventMask itself = new EventMask(merged.uid(), Optional.empty());
    return new BusyTimeReader(
            meetings.store(),
            users,
            room.account(),
            booking.range(),
            Optional.of(itself),
            new WorkBudget())
        .readBookings(home.ofKind(CollectionKind.CALENDAR), taken)
        .thenComposeAsync(
            isComplete -> {
              ScheduledChange decision = booking.decide(request, isComplete, room.own());
              List<Edit> reply =
                  concat(
                      List.of(unchanged),
                      OutgoingMessage.edits(room.account(), decision.dispatches()));
              return meetings
                  .save(room.account(), home, room.copy(), decision.stored())
                  .thenApply(save -> concat(reply, save));
            },
            CalendarExecutor.INSTANCE);
  }

  private static List<Edit> concat(List<Edit> first, List<Edit> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
