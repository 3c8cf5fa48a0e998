package dev.staffetta.groupware.scheduling;

import dev.staffetta.async.Stages;
import dev.staffetta.dav.cal.CalendarProperties;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.WorkBudget;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.ical.itip.RoomBooking;
import dev.staffetta.ical.itip.RoomOccupancy;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.Home;
import dev.staffetta.ports.groupware.Scheduling.RoomCheck;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the check with which rooms decide on a meeting, and stores nothing. */
record RoomPreview(
    GroupwareStore store,
    CalendarUsers users,
    Meeting meeting,
    Optional<EventMask> mask,
    Instant now,
    ZoneId zone) {
  private static final CompletionStage<Optional<RoomCheck>> NONE =
      CompletableFuture.completedStage(Optional.empty());

  /** One room after the other, so that the first ones get the budget. */
  CompletionStage<List<RoomCheck>> check(AccountId user, List<MailAddress> rooms) {
    WorkBudget budget = new WorkBudget();
    List<RoomCheck> checks = new ArrayList<>();
    return Stages.each(
            rooms,
            address ->
                users
                    .colleague(user, address)
                    .thenCompose(
                        account ->
                            account.isEmpty() || budget.isExhausted()
                                ? NONE
                                : checkIfRoom(account.get(), address, budget))
                    .thenAccept(found -> found.ifPresent(checks::add)))
        .thenApply(done -> checks);
  }

  private CompletionStage<Optional<RoomCheck>> checkIfRoom(
      AccountId account, MailAddress address, WorkBudget budget) {
    return users
        .isRoom(account)
        .thenCompose(
            isRoom ->
                isRoom
                    ? store
                        .home(account)
                        .thenComposeAsync(
                            home -> check(account, address, home, budget),
                            CalendarExecutor.INSTANCE)
                    : NONE);
  }

  private CompletionStage<Optional<RoomCheck>> check(
      AccountId room, MailAddress address, Home home, WorkBudget budget) {
    RoomOccupancy taken = new RoomOccupancy(CalendarProperties.roomZone(home));
    RoomBooking booking = new RoomBooking(meeting, taken, now, budget);
    return new BusyTimeReader(store, users, room, booking.range(), mask, budget)
        .readBookings(home.ofKind(CollectionKind.CALENDAR), taken)
        .thenApplyAsync(
            isComplete ->
                isComplete
                    ? Optional.of(
                        new RoomCheck(
                            address, booking.isCheckable(), booking.conflictingDays(address, zone)))
                    : Optional.empty(),
            CalendarExecutor.INSTANCE);
  }
}
