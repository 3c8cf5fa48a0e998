package dev.staffetta.ical.itip;

import com.google.common.collect.Maps;
import dev.staffetta.ical.CalendarObject;
import dev.staffetta.ical.CalendarTime;
import dev.staffetta.ical.Component;
import dev.staffetta.ical.PrivateView;
import dev.staffetta.ical.Property;
import dev.staffetta.ical.SeriesSplit;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.groupware.Scheduling.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a REQUEST or CANCEL to an attendee's copy (RFC 6638 4.1). The attendee's answer, alarms
 * and transparency stay theirs.
 *
 * @param own the attendee's addresses
 * @param self is added as an attendee where none of them is, as after an invitation to a list
 */
public record InvitationMerge(Set<MailAddress> own, MailAddress self, Origin origin) {
  /** How a message has arrived, which decides what stored versions it supersedes. */
  public enum Origin {
    /**
     * From the organizer's account. Messages cannot overtake each other, so versions do not matter.
     */
    LOCAL,
    /** By authenticated mail. It supersedes older versions, and those that may be forged. */
    AUTHENTICATED,
    /** By mail that the user applies. It supersedes only older versions. */
    UNVERIFIED
  }

  private static final List<String> PERSONAL =
      List.of("CATEGORIES", "COLOR", "X-MOZ-LASTACK", "PERCENT-COMPLETE", "COMPLETED");

  public MergeResult apply(Optional<Meeting> copy, ItipMessage message) {
    Meeting sent = message.meeting();
    if (sent.organizer().filter(organizer -> !own.contains(organizer)).isEmpty()) {
      return MergeResult.unchanged(State.INFORMATIONAL);
    }
    if (copy.isEmpty()) {
      return message.is(ItipMessage.REQUEST)
          ? MergeResult.of(sent.map(item -> personalize(Optional.empty(), item, false)))
          : MergeResult.unchanged(State.INFORMATIONAL);
    }
    Meeting stored = copy.get();
    if (!stored.organizer().equals(sent.organizer())
        || !stored.object().type().equals(sent.object().type())) {
      return MergeResult.unchanged(State.CONFLICT);
    }
    List<Item> current = sent.items().stream().filter(item -> !isOutdated(item, stored)).toList();
    if (current.isEmpty()
        || sent.master().filter(master -> isOutdated(master, stored)).isPresent()) {
      boolean isCancelled =
          stored.governing(sent.first().key()).map(Item::isCancelled).orElse(true);
      return MergeResult.unchanged(isCancelled ? State.CANCELLED : State.OUTDATED);
    }
    return message.is(ItipMessage.REQUEST)
        ? update(stored, message, current)
        : cancel(stored, current);
  }

  /** RFC 5546 2.1.5. */
  private boolean isOutdated(Item sent, Meeting stored) {
    return comparesVersions(sent, stored)
        && stored
            .item(sent.key())
            .map(
                known ->
                    sent.sequence() < known.sequence()
                        || (sent.sequence() == known.sequence()
                            && sent.stamp().isBefore(known.stamp())))
            .orElseGet(
                () ->
                    stored
                        .master()
                        .filter(
                            master ->
                                sent.stamp().isBefore(master.stamp())
                                    && (sent.sequence() < master.sequence()
                                        || master.isCancelled()))
                        .isPresent());
  }

  private boolean comparesVersions(Item sent, Meeting stored) {
    return origin != Origin.LOCAL
        && stored.item(sent.key()).or(stored::master).filter(this::isOverruled).isEmpty();
  }

  private boolean isOverruled(Item stored) {
    return origin != Origin.UNVERIFIED && stored.isUnverified();
  }

  private MergeResult update(Meeting stored, ItipMessage message, List<Item> current) {
    Meeting sent = message.meeting();
    if (current.stream()
        .allMatch(item -> comparesVersions(item, stored) && isApplied(item, stored, message))) {
      return MergeResult.unchanged(State.APPLIED);
    }
    // The attendee may have hidden it from those who share their calendar.
    boolean isPrivate = PrivateView.isPrivate(stored.object());
    List<Item> items =
        current.stream()
            .map(
                item ->
                    personalize(
                        stored.counterpart(item),
                        item,
                        item.isMaster() && asksAgain(stored, message)))
            .map(item -> isPrivate ? item.with("CLASS", "PRIVATE") : item)
            .toList();
    if (sent.master().isEmpty()) {
      // The attendee may have deleted the instance that is now offered anew.
      Set<String> offered = items.stream().map(Item::key).collect(Collectors.toSet());
      return MergeResult.of(
          stored
              .withZonesOf(sent)
              .plus(items)
              .withExclusions(Maps.filterKeys(stored.exclusions(), key -> !offered.contains(key))));
    }
    boolean keepsOverrides =
        !message.listsAllOverrides()
            && stored
                .master()
                .map(
                    master ->
                        !master.isCancelled()
                            && sent.first().times().hasSamePattern(master.times()))
                .orElse(true);
    List<Item> kept =
        stored.items().stream()
            .filter(old -> !old.isMaster() && survives(old, sent, keepsOverrides))
            .toList();
    Map<String, CalendarTime> exclusions = new LinkedHashMap<>(sent.exclusions());
    if (keepsOverrides && !isOverruled(stored.first())) {
      exclusions.putAll(stored.exclusions());
    }
    return MergeResult.of(
        sent.withZonesOf(stored).plus(kept).plus(items).withExclusions(exclusions));
  }

  /** One save may cancel an address or the series, and invite another address or an instance. */
  private static boolean isApplied(Item sent, Meeting stored, ItipMessage message) {
    return stored
        .item(sent.key())
        .filter(known -> known.sequence() == sent.sequence() && known.stamp().equals(sent.stamp()))
        .filter(known -> known.isCancelled() == sent.isCancelled() || !message.isFromStaffetta())
        .isPresent();
  }

  /** Whether a stored override outlasts a new master. */
  private boolean survives(Item old, Meeting sent, boolean keepsOverrides) {
    if (sent.item(old.key()).isPresent()) {
      return true;
    }
    boolean isNewer = origin != Origin.LOCAL && old.stamp().isAfter(sent.first().stamp());

    return (isNewer || keepsOverrides) && !isOverruled(old) && sent.counterpart(old).isPresent();
  }

  /** Whether the organizer has reset the answer to a series that has regained an instance. */
  private boolean asksAgain(Meeting stored, ItipMessage message) {
    Item master = message.meeting().first();
    return message.listsAllOverrides()
        && master.sequence() > stored.first().sequence()
        && own.stream().map(master::participation).allMatch(Parameters.NEEDS_ACTION::equals)
        && message.meeting().regainsInstancesOf(stored);
  }

  private Item personalize(Optional<Item> old, Item sent, boolean asksAgain) {
    Optional<Item> answered =
        old.filter(
            known -> !asksAgain && !known.isCancelled() && sent.times().isWithin(known.times()));
    Item listed =
        own.stream().anyMatch(sent.attendees()::containsKey)
            ? sent
            : sent.map(
                item ->
                    item.plus(
                        Property.of("ATTENDEE", CalendarAddress.uri(self))
                            .withParameter("RSVP", "TRUE")));
    Item item =
        listed.mapAttendees(
            (address, user) -> {
              if (!own.contains(address) && !address.equals(self)) {
                return user;
              }
              // An organizer can repeat that the attendee has declined, but cannot accept for them.
              String initial =
                  Parameters.participation(user).equals(Parameters.DECLINED)
                      ? Parameters.DECLINED
                      : Parameters.NEEDS_ACTION;
              return user.withParameter(
                  Parameters.PARTSTAT,
                  answered.map(known -> known.participation(address)).orElse(initial));
            });
    Item transparent =
        answered
            .flatMap(known -> known.component().value("TRANSP"))
            .map(value -> item.with("TRANSP", value))
            .orElse(item);
    return old.map(known -> withPersonalData(known, transparent)).orElse(transparent);
  }

  private static Item withPersonalData(Item old, Item sent) {
    Predicate<Property> isPersonal = property -> PERSONAL.stream().anyMatch(property::is);
    return sent.map(
            item ->
                new Component(
                    item.name(),
                    Stream.concat(
                            item.properties().stream().filter(isPersonal.negate()),
                            old.component().properties().stream().filter(isPersonal))
                        .toList(),
                    Stream.concat(
                            item.components().stream(),
                            old.component().components("VALARM").stream())
                        .toList()))
        .mapOrganizer(
            user ->
                Parameters.copy(
                    old.organizer().orElse(user),
                    user,
                    Parameters.AGENT,
                    Parameters.STATUS,
                    Parameters.MAILED_BY,
                    Parameters.ORGANIZER_ID));
  }

  /** The copy stays, so that the attendee sees what happened, and a late REQUEST is recognized. */
  private MergeResult cancel(Meeting stored, List<Item> cancellations) {
    Item first = cancellations.get(0);
    Optional<CalendarObject> remainder =
        first
            .recurrenceId()
            .filter(id -> first.includesFuture())
            .map(id -> SeriesSplit.before(stored.object(), id));
    Meeting result;
    if (first.isMaster() || remainder.filter(rest -> rest.items().isEmpty()).isPresent()) {
      result =
          stored.map(
              item -> item.isMaster() ? cancelled(item, first) : cancelledOverride(item, first));
    } else if (remainder.isPresent()) {
      result = new Meeting(remainder.get());
    } else {
      result =
          stored.plus(
              cancellations.stream()
                  .flatMap(
                      sent -> stored.counterpart(sent).map(item -> cancelled(item, sent)).stream())
                  .toList());
    }
    return result.isSameAs(stored) ? MergeResult.unchanged(State.APPLIED) : MergeResult.of(result);
  }

  private Item cancelled(Item item, Item cancellation) {
    // Its version is the organizer's again, so older messages must no longer supersede it.
    Item verified =
        isOverruled(item)
            ? item.mapOrganizer(user -> user.withoutParameter(Parameters.UNVERIFIED))
            : item;
    return verified
        .with("STATUS", "CANCELLED")
        .withSequence(cancellation.sequence())
        .withStamp(cancellation.stamp());
  }

  /** An override keeps its own SEQUENCE, unless that may be forged. */
  private Item cancelledOverride(Item override, Item cancellation) {
    return cancelled(override, cancellation)
        .withSequence(
            isOverruled(override)
                ? Math.min(override.sequence(), cancellation.sequence())
                : override.sequence());
  }
}
