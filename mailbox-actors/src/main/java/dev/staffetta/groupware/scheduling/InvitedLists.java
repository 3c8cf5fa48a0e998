package dev.staffetta.groupware.scheduling;

import static java.util.concurrent.CompletableFuture.completedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.itip.ListAttendees;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Collects the answers of the lists that an organizer has invited in their own domain. */
record InvitedLists(CalendarUsers users, AccountId owner) {
  private static final int MAX_LISTS = 20;

  /**
   * Adds the members that the user may see to the organizer's new version.
   *
   * @param user who saves it
   * @param own the organizer's addresses
   */
  CompletionStage<Meeting> expand(
      AccountId user, Optional<Meeting> before, Meeting sent, Set<MailAddress> own) {
    Map<MailAddress, List<MailAddress>> members = new LinkedHashMap<>();
    List<MailAddress> candidates = ListAttendees.candidates(before, sent);
    return users
        .settings()
        .apply(owner.domain())
        .thenCompose(
            domain ->
                listsAmong(
                    domain.expandsLists() && user.domain().equals(owner.domain())
                        ? candidates
                        : List.of(),
                    domain))
        .thenCompose(
            lists ->
                Stages.each(
                    lists,
                    list ->
                        users
                            .lists()
                            .visibleMembers(user, list)
                            .thenAccept(
                                found ->
                                    found.ifPresent(all -> members.put(list, without(all, own))))))
        .thenApplyAsync(
            done -> ListAttendees.expand(before, sent, members), CalendarExecutor.INSTANCE);
  }

  /** Makes the author of a reply an attendee, if they were invited through a list. */
  CompletionStage<CalendarView> admit(CalendarView view, MailAddress replier) {
    Optional<Meeting> organized =
        view.meeting()
            .filter(meeting -> meeting.organizer().filter(view.own()::contains).isPresent())
            .filter(meeting -> !meeting.attendees().contains(replier));
    if (organized.isEmpty()) {
      return completedStage(view);
    }
    Meeting meeting = organized.get();
    return users
        .settings()
        .apply(owner.domain())
        .thenCompose(domain -> listsAmong(ListAttendees.unexpanded(meeting), domain))
        .thenCompose(lists -> Stages.filter(lists, list -> users.lists().includes(list, replier)))
        .thenApplyAsync(
            lists ->
                lists.isEmpty()
                    ? view
                    : view.withMeeting(ListAttendees.withReplier(meeting, lists.get(0), replier)),
            CalendarExecutor.INSTANCE);
  }

  /** The addresses of the domain that stand for no single account. */
  private CompletionStage<List<MailAddress>> listsAmong(
      List<MailAddress> addresses, DomainSettings domain) {
    List<MailAddress> inDomain =
        addresses.stream()
            .filter(
                address ->
                    address.domain().equals(owner.domain())
                        || domain.aliasDomains().contains(address.domain()))
            .limit(Meeting.MAX_ATTENDEES)
            .toList();
    return Stages.mapInBatches(
            inDomain,
            address ->
                users
                    .owners()
                    .apply(address)
                    .thenApply(account -> Optional.of(address).filter(any -> account.isEmpty())))
        .thenApply(found -> found.stream().flatMap(Optional::stream).limit(MAX_LISTS).toList());
  }

  private static List<MailAddress> without(List<MailAddress> all, Set<MailAddress> own) {
    return all.stream().filter(member -> !own.contains(member)).toList();
  }
}
