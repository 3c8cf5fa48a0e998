package dev.staffetta.admin.mail;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.async.Stages;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.MailTrace;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects what a caller may see of the trace. A subject is shown only to those who could read the
 * message in an account, so it is hidden as soon as that account is removed or purged.
 */
record TraceScope(AdminRequest request, Directory directory, boolean showsSubjects) {

  /** An entry, and the part of its event that the caller may see. */
  record Visible(MailTrace.Entry stored, DeliveryEvent shown) {
    MailTrace.Entry entry() {
      return new MailTrace.Entry(stored.timeMicros(), stored.node(), shown);
    }
  }

  /** What an address is to the caller. */
  private enum Access {
    MANAGED,
    /** An account whose mail the caller may not read. */
    PROTECTED,
    NO_ACCOUNT
  }

  /** The nodes have filtered by domain; this also hides the mail of a domain's earlier owner. */
  CompletionStage<List<Visible>> visible(List<MailTrace.Entry> entries) {
    Caller caller = request.caller();
    // The number of rows would tell how another domain has forwarded a message.
    Set<DeliveryEvent> accepted = new HashSet<>();
    List<Visible> own =
        entries.stream()
            .flatMap(
                entry ->
                    entry
                        .event()
                        .visibleTo(domain -> caller.maySee(domain, entry.time()))
                        .map(event -> new Visible(entry, event))
                        .stream())
            .filter(
                each ->
                    each.shown().outcome() != DeliveryEvent.Outcome.ACCEPTED
                        || accepted.add(each.shown()))
            .toList();
    List<String> addresses =
        own.stream()
            .filter(any -> showsSubjects || !caller.isOperator())
            .flatMap(each -> owners(each.shown()).stream())
            .distinct()
            .toList();
    return Stages.mapInBatches(
            addresses, address -> accessTo(address).thenApply(access -> Map.entry(address, access)))
        .thenApply(
            found ->
                found.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
        .thenApply(
            access -> own.stream().flatMap(each -> restrict(each, access).stream()).toList());
  }

  /** Leaves out an event that concerns only accounts whose mail the caller may not read. */
  private Optional<Visible> restrict(Visible visible, Map<String, Access> access) {
    DeliveryEvent event = visible.shown();
    List<Access> owners =
        owners(event).stream()
            .map(address -> access.getOrDefault(address, Access.NO_ACCOUNT))
            .toList();
    if (!owners.isEmpty() && owners.stream().allMatch(Access.PROTECTED::equals)) {
      return Optional.empty();
    }
    boolean isInNoAccount = event.submitter().isEmpty() && event.account().isEmpty();
    boolean showsSubject = showsSubjects && (isInNoAccount || owners.contains(Access.MANAGED));
    return Optional.of(
        showsSubject
            ? visible
            : new Visible(visible.stored(), event.withHeader(event.author(), "")));
  }

  private List<String> owners(DeliveryEvent event) {
    return Stream.of(
            event.submitter(), event.account().isEmpty() ? event.recipient() : event.account())
        .filter(
            address ->
                !address.isEmpty() && request.caller().administers(DeliveryEvent.domainOf(address)))
        .toList();
  }

  private CompletionStage<Access> accessTo(String address) {
    return Stages.flatMap(
            AccountAddressValidator.account(address).stream().toList(),
            typed ->
                directory
                    .findAccount(typed.mailAddress())
                    .thenCompose(found -> Stages.map(found.stream().toList(), request::mayManage)))
        .thenApply(
            allowed ->
                allowed.isEmpty()
                    ? Access.NO_ACCOUNT
                    : allowed.getFirst() ? Access.MANAGED : Access.PROTECTED);
  }
}
