package dev.staffetta.admin;

import dev.staffetta.config.DomainName;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.QueueAdmin.Change;
import dev.staffetta.ports.QueueAdmin.Selection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Admin API routes for the outbound queue. */
final class QueueRoutes {
  private static final int PAGE_SIZE = 100;

  private final QueueAdmin queues;

  QueueRoutes(QueueAdmin queues) {
    this.queues = queues;
  }

  List<Endpoint> endpoints() {
    Parameter destination = Parameter.text("domain", "Only messages for this destination");
    Parameter after = Parameter.text("after", "The 'next' of the previous response");
    return List.of(
        Endpoint.get("/v1/queue", "listQueue", "List queued outbound messages")
            .query(destination, after, Parameter.number("limit", "100 by default, at most 500"))
            .returns(QueueMessage.Page.class, this::list),
        Endpoint.get(
                "/v1/queue/{name}",
                "getQueuedMessage",
                "Show a message by its queue ID, even after it has left the queue")
            .returns(
                QueueMessage.class,
                request -> queues.show(id(request.path("name"))).thenApply(QueueMessage::of)),
        Endpoint.post(
                "/v1/queue/{name}",
                "changeQueue",
                "Change a batch of messages; the name is retry, hold, release, cancel or bounce")
            .query(destination, Parameter.text("submitter", "Only this account's messages"), after)
            .returns(
                QueueAdmin.Changed.class,
                request ->
                    changeMany(
                        change(request.path("name")),
                        request.query("domain"),
                        request.query("submitter"),
                        request.query("after"))),
        Endpoint.post(
                "/v1/queue/{name}/{change}",
                "changeQueuedMessage",
                "Change a message by its queue ID: retry, hold, release, cancel or bounce")
            .returns(
                QueueAdmin.Changed.class,
                request -> changeOne(request.path("name"), request.path("change"))),
        Endpoint.get(
                "/v1/trace", "traceOutbound", "Show the delivery history of an outbound message")
            .query(
                Parameter.text(
                        "message", "A Message-ID, the id returned to the sender, or a queue ID")
                    .required())
            .returns(
                QueueMessage.Page.class,
                request ->
                    queues
                        .trace(request.query("message").orElseThrow())
                        .thenApply(QueueMessage.Page::of)));
  }

  private CompletionStage<QueueMessage.Page> list(AdminRequest request) {
    return queues
        .list(
            request.query("domain").map(QueueRoutes::destination),
            request.query("after"),
            request.integer("limit").orElse(PAGE_SIZE))
        .thenApply(QueueMessage.Page::of);
  }

  private CompletionStage<QueueAdmin.Changed> changeOne(String id, String change) {
    return queues.change(change(change), new Selection.Single(id(id)), Optional.empty());
  }

  private CompletionStage<QueueAdmin.Changed> changeMany(
      Change change, Optional<String> domain, Optional<String> submitter, Optional<String> after) {
    if (domain.isPresent() && submitter.isPresent()) {
      throw new IllegalArgumentException("give 'domain' or 'submitter', not both");
    }
    if (domain.isPresent()) {
      return queues.change(change, new Selection.OfDomain(destination(domain.get())), after);
    }
    if (submitter.isPresent()) {
      return queues.change(
          change, new Selection.OfSubmitter(AddressValidator.account(submitter.get())), after);
    }
    if (change != Change.RETRY) {
      throw new IllegalArgumentException(
          "'domain' is missing, or 'submitter'; only retry is for all messages");
    }
    return queues.flush(after);
  }

  private static Change change(String word) {
    for (Change change : Change.values()) {
      if (change.name().toLowerCase(Locale.ROOT).equals(word)) {
        return change;
      }
    }
    throw new IllegalArgumentException(
        "'" + word + "' is neither a message's id nor retry, hold, release, cancel or bounce");
  }

  private static ContentId id(String written) {
    if (!written.matches("[0-9a-fA-F]{32}")) {
      throw new IllegalArgumentException(
          "'" + written + "' is not the id of a message: 32 hexadecimal digits");
    }
    return new ContentId(
        Long.parseUnsignedLong(written.substring(0, 16), 16),
        Long.parseUnsignedLong(written.substring(16), 16));
  }

  /** As envelopes have it: any text, since mail may wait for what no administrator would write. */
  private static String destination(String written) {
    return DomainName.normalize(written.strip());
  }
}
