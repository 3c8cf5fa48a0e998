package dev.staffetta.groupware.scheduling;

import static dev.staffetta.ical.BusyPeriod.Type.BUSY_TENTATIVE;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.dav.schedule.SchedulingProperties;
import dev.staffetta.groupware.scheduling.BusyTimeReader.Mask;
import dev.staffetta.ical.CalendarObject;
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
import dev.staffetta.ports.groupware.VisibleHome;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
  public CompletionStage<Optional<Invitation>> inspect(AccountId user, ContentId message) {
    return invitations.inspect(user, message);
  }

  @Override
  public CompletionStage<Invitation> answer(AccountId user, ContentId message, Answer answer) {
    return invitations.answer(user, message, answer);
  }

  @Override
  public CompletionStage<Invitation> apply(AccountId user, ContentId message) {
    return invitations.apply(user, message);
  }

  /** Only an event's organizer may mask it: others could find out whose calendars have it. */
  private CompletionStage<Optional<Mask>> mask(AccountId user, Optional<String> uid) {
    return uid.isEmpty()
        ? completedStage(Optional.empty())
        : users
            .addresses(user)
            .thenApply(
                own ->
                    Optional.of(
                        new Mask(uid.get(), (owner, event) -> isOrganizedBy(own, owner, event))));
  }

  /** An event without an organizer is its owner's. */
  private static boolean isOrganizedBy(
      List<MailAddress> addresses, AccountId owner, CalendarObject event) {
    return addresses.contains(new Meeting(event).organizer().orElse(owner.mailAddress()));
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
        .thenCompose(
            isTrusted ->
                isTrusted
                    ? store.home(owner).thenApply(Optional::of)
                    : Stages.unless(
                        Refusal.Code.NONEXISTENT,
                        guarded.home(user, owner).thenApply(VisibleHome::toHome)))
        .thenApply(
            home -> home.map(found -> found.ofKind(CollectionKind.CALENDAR)).orElse(List.of()));
  }

  private CompletionStage<Optional<List<BusyPeriod>>> busyTime(
      List<CollectionInfo> calendars, TimeRange range, Optional<Mask> mask, WorkBudget budget) {
    if (calendars.isEmpty()) {
      return completedStage(Optional.empty());
    }
    AccountId owner = calendars.get(0).id().account();
    List<CollectionInfo> opaque =
        calendars.stream().filter(SchedulingProperties::isOpaque).toList();
    return new BusyTimeReader(store, users, owner, range, mask, budget)
        .read(opaque)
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
