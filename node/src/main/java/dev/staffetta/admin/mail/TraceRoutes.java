package dev.staffetta.admin.mail;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.Operation;
import dev.staffetta.admin.endpoint.Parameter;
import dev.staffetta.admin.endpoint.Role;
import dev.staffetta.admin.endpoint.Routes;
import dev.staffetta.admin.endpoint.TimeInput;
import dev.staffetta.async.Stages;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.MailTrace;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The admin API route that searches the deliveries and refusals of all nodes. */
public final class TraceRoutes implements Routes {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_TEXT_LENGTH = 1000;

  public static final Operation<Void, TraceEvents> TRACE_EVENTS =
      Operation.get(
              "/v1/trace/events",
              "traceEvents",
              "Search the deliveries and refusals of all nodes, newest first")
          .allow(Role.DOMAIN_ADMIN, DomainSource.HANDLER)
          .query(
              Parameter.text("from", "The sender's address or domain, or <>"),
              Parameter.text("to", "The recipient's address or domain"),
              Parameter.text("message", "A Message-ID, or the id returned to the sender"),
              Parameter.text("since", "A duration before now, a date or an RFC 3339 time"),
              Parameter.text(
                  "until", "Like 'since', and exclusive; or the 'next' of the previous response"),
              Parameter.number("limit", "100 by default, at most 500"))
          .returns(TraceEvents.class);

  private final Supplier<MailTrace> trace;
  private final Supplier<Directory> directory;

  /** What happened to a message for one recipient; see {@link DeliveryEvent}. */
  public record TraceEvent(
      String time,
      String node,
      String outcome,
      String client,
      String user,
      String from,
      String to,
      String account,
      String messageId,
      String id,
      String session,
      String folder,
      String detail) {
    static TraceEvent of(Instant time, String node, DeliveryEvent event) {
      return new TraceEvent(
          time.toString(),
          node,
          event.outcome().word(),
          event.client(),
          event.submitter(),
          event.sender(),
          event.recipient(),
          event.account(),
          event.messageId(),
          event.id(),
          event.session(),
          event.folder(),
          event.detail());
    }
  }

  /**
   * One page of a search.
   *
   * @param events newest first
   * @param next the {@code until} that continues the search
   * @param silentNodes the nodes that did not respond
   */
  public record TraceEvents(
      List<TraceEvent> events, Optional<String> next, List<String> silentNodes) {}

  public TraceRoutes(AdminServices services) {
    this.trace = services.supplier(MailTrace.class);
    this.directory = services.supplier(Directory.class);
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of(Endpoint.of(TRACE_EVENTS, this::search));
  }

  private CompletionStage<TraceEvents> search(AdminRequest request) {
    Caller caller = request.caller();
    if (!caller.isOperator() && caller.domains().isEmpty()) {
      return CompletableFuture.completedStage(
          new TraceEvents(List.of(), Optional.empty(), List.of()));
    }
    MailTrace.Query query =
        new MailTrace.Query(
            text(request, "from"),
            text(request, "to"),
            text(request, "message"),
            caller.isOperator() ? List.of() : caller.domains(),
            micros(request, "since").orElse(0L),
            micros(request, "until").orElse(Long.MAX_VALUE),
            request.integer("limit").orElse(DEFAULT_LIMIT));
    return trace
        .get()
        .search(query)
        .thenCompose(
            result ->
                withoutProtected(
                        request,
                        result.entries().stream()
                            .flatMap(entry -> visible(caller, entry).stream())
                            .toList())
                    .thenApply(
                        events ->
                            new TraceEvents(
                                events,
                                Optional.of(result.nextUntilMicros())
                                    .filter(next -> next != 0)
                                    .map(next -> time(next).toString()),
                                result.silentNodes())));
  }

  /** Leaves out the events that concern only accounts whose mail the caller may not read. */
  private CompletionStage<List<TraceEvent>> withoutProtected(
      AdminRequest request, List<TraceEvent> events) {
    Function<TraceEvent, List<String>> owners =
        event ->
            Stream.of(event.user(), event.account().isEmpty() ? event.to() : event.account())
                .filter(
                    address -> request.caller().domains().contains(DeliveryEvent.domainOf(address)))
                .toList();
    return Stages.mapInBatches(
            events.stream().map(owners).flatMap(List::stream).distinct().toList(),
            address ->
                isProtected(request, address).thenApply(isProtected -> isProtected ? address : ""))
        .thenApply(
            found ->
                events.stream()
                    .filter(
                        event ->
                            owners.apply(event).isEmpty()
                                || !found.containsAll(owners.apply(event)))
                    .toList());
  }

  private CompletionStage<Boolean> isProtected(AdminRequest request, String address) {
    return Stages.flatMap(
            AccountAddressValidator.account(address).stream().toList(),
            typed ->
                directory
                    .get()
                    .findAccount(typed.mailAddress())
                    .thenCompose(found -> Stages.map(found.stream().toList(), request::mayManage)))
        .thenApply(allowed -> allowed.contains(false));
  }

  /** The nodes have filtered by domain; this also hides the mail of a domain's earlier owner. */
  private static Optional<TraceEvent> visible(Caller caller, MailTrace.Entry entry) {
    Instant time = time(entry.timeMicros());
    return entry
        .event()
        .visibleTo(domain -> caller.maySee(domain, time))
        .map(event -> TraceEvent.of(time, entry.node(), event));
  }

  private static String text(AdminRequest request, String name) {
    String text = request.query(name).orElse("").strip();
    if (text.length() > MAX_TEXT_LENGTH) {
      throw new IllegalArgumentException(
          "'" + name + "' has more than " + MAX_TEXT_LENGTH + " characters");
    }
    return text;
  }

  private static Optional<Long> micros(AdminRequest request, String name) {
    return request
        .query(name)
        .map(text -> TimeInput.past(name, text, Instant.now()))
        .map(
            time ->
                TimeUnit.SECONDS.toMicros(time.getEpochSecond())
                    + time.get(ChronoField.MICRO_OF_SECOND));
  }

  private static Instant time(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
