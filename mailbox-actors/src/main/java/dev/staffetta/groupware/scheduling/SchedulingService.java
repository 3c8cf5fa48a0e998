package dev.staffetta.groupware.scheduling;

import static dev.staffetta.ical.BusyPeriod.Type.BUSY_TENTATIVE;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.dav.schedule.SchedulingProperties;
import dev.staffetta.ical.BusyPeriod;
import dev.staffetta.ical.TimeRange;
import dev.staffetta.ical.WorkBudget;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.CollectionInfo;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Groupware;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.Scheduling;
import dev.staffetta.ports.groupware.Scheduling.Action;
import dev.staffetta.ports.groupware.Scheduling.Answer;
import dev.staffetta.ports.groupware.Scheduling.Invitation;
import dev.staffetta.ports.groupware.VisibleHome;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Implements {@link Scheduling}.
 *
 * @param roomsByDomain lists the rooms of a domain
 */
public record SchedulingService(
    GroupwareStore store,
    Groupware guarded,
    CalendarUsers users,
    MailInvitations invitations,
    BusyTimeCache busyTimes,
    Function<String, CompletionStage<List<Scheduling.Room>>> roomsByDomain)
    implements Scheduling {

  @Override
  public CompletionStage<List<MailAddress>> addresses(AccountId account) {
    return users.addresses(account);
  }

  @Override
  public CompletionStage<List<Room>> rooms(AccountId user) {
    return users
        .hasCalendars(user)
        .thenCompose(
            isEnabled ->
                isEnabled ? roomsByDomain.apply(user.domain()) : completedStage(List.of()));
  }

  @Override
  public CompletionStage<List<Availability>> freeBusy(
      AccountId user,
      List<MailAddress> people,
      Instant from,
      Instant to,
      Optional<String> maskedUid) {
    if (people.size() > MAX_FREE_BUSY_PEOPLE) {
      return failedStage(
          new Refusal(
              Refusal.Code.LIMIT, "ask for at most " + MAX_FREE_BUSY_PEOPLE + " people at a time"));
    }
    TimeRange range = new TimeRange(from, to);
    WorkBudget budget = new WorkBudget();
    return mask(user, maskedUid)
        .thenCompose(
            mask ->
                Stages.map(
                    people,
                    person ->
                        calendarsAt(user, person)
                            .thenCompose(calendars -> busyTime(calendars, range, mask, budget))
                            .thenApply(busy -> new Availability(person, busy))));
  }

  @Override
  public CompletionStage<List<RoomCheck>> checkRooms(
      AccountId user, AccountId organizer, List<MailAddress> rooms, ByteString event, ZoneId zone) {
    Meeting meeting =
        Meeting.parse(event)
            .orElseThrow(() -> new Refusal(Refusal.Code.CANNOT, "this is not a single event"));
    return mask(organizer, Optional.of(meeting.uid()))
        .thenCompose(
            mask ->
                new RoomPreview(store, users, meeting, mask, invitations.clock().instant(), zone)
                    .check(user, rooms));
  }

  @Override
  public CompletionStage<Optional<Invitation>> inspect(AccountId user, ContentId message) {
    return invitations.inspect(user, message);
  }

  @Override
  public CompletionStage<Invitation> answer(AccountId user, ContentId message, Answer answer) {
    return invitations.answer(user, message, answer);
  }

  @Override
  public CompletionStage<Invitation> apply(AccountId user, ContentId message) {
    return invitations.apply(user, message, Action.APPLY);
  }

  @Override
  public CompletionStage<Invitation> restore(AccountId user, ContentId message) {
    return invitations.apply(user, message, Action.RESTORE);
  }

  /** Only an event's organizer may mask it: others could find out whose calendars have it. */
  private CompletionStage<Optional<EventMask>> mask(AccountId user, Optional<String> uid) {
    return uid.isEmpty()
        ? completedStage(Optional.empty())
        : users
            .addresses(user)
            .thenApply(own -> Optional.of(new EventMask(uid.get(), Optional.of(own))));
  }

  private CompletionStage<List<CollectionInfo>> calendarsAt(AccountId user, MailAddress person) {
    return users
        .owners()
        .apply(person)
        .thenCompose(
            owner ->
                owner.isEmpty() ? completedStage(List.of()) : calendarsShownTo(user, owner.get()));
  }

  /** All of a colleague's calendars; otherwise those that are shared with the user. */
  private CompletionStage<List<CollectionInfo>> calendarsShownTo(AccountId user, AccountId owner) {
    return users
        .trusts(owner, user)
        .thenCompose(isTrusted -> isTrusted ? calendarsOf(owner) : sharedCalendars(user, owner));
  }

  /** With the owner's time zone and transparency, for which a reader may have set their own. */
  private CompletionStage<List<CollectionInfo>> sharedCalendars(AccountId user, AccountId owner) {
    return Refusal.unless(
            Refusal.Code.NONEXISTENT, guarded.home(user, owner).thenApply(VisibleHome::toHome))
        .thenCompose(
            visible ->
                visible.isEmpty()
                    ? completedStage(List.of())
                    : calendarsOf(owner)
                        .thenApply(
                            all ->
                                all.stream()
                                    .filter(each -> visible.get().find(each.number()).isPresent())
                                    .toList()));
  }

  private CompletionStage<List<CollectionInfo>> calendarsOf(AccountId owner) {
    return store.home(owner).thenApply(home -> home.ofKind(CollectionKind.CALENDAR));
  }

  private CompletionStage<Optional<List<BusyPeriod>>> busyTime(
      List<CollectionInfo> calendars,
      TimeRange range,
      Optional<EventMask> mask,
      WorkBudget budget) {
    if (calendars.isEmpty()) {
      return completedStage(Optional.empty());
    }
    AccountId owner = calendars.get(0).id().account();
    List<CollectionInfo> opaque =
        calendars.stream().filter(SchedulingProperties::isOpaque).toList();
    return busyTimes
        .get(
            opaque,
            range,
            mask,
            () -> new BusyTimeReader(store, users, owner, range, mask, budget).read(opaque))
        .thenApply(
            found ->
                found.map(
                    periods ->
                        periods.stream()
                            .map(
                                each ->
                                    new BusyPeriod(
                                        each.start(), each.end(), each.type() == BUSY_TENTATIVE))
                            .toList()));
  }
}
