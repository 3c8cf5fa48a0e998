package dev.staffetta.admin;

import dev.staffetta.config.DomainName;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.QueueAdmin.Change;
import dev.staffetta.ports.QueueAdmin.Selection;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.StringUnmarshallers;

/** Admin API routes for the outbound queue. */
final class QueueRoutes extends AdminDirectives {
  private static final int PAGE_SIZE = 100;

  private final QueueAdmin queues;

  QueueRoutes(QueueAdmin queues) {
    this.queues = queues;
  }

  Route route() {
    return concat(
        path("queue", () -> get(this::list)),
        pathPrefix("queue", () -> pathPrefix(this::ofQueue)),
        path("trace", () -> get(() -> parameter("message", this::trace))));
  }

  private Route list() {
    return parameterOptional(
        "domain",
        domain ->
            parameterOptional(
                "after",
                after ->
                    parameterOptional(
                        StringUnmarshallers.INTEGER,
                        "limit",
                        limit -> respond(() -> list(domain, after, limit.orElse(PAGE_SIZE))))));
  }

  private CompletionStage<QueueMessage.Page> list(
      Optional<String> domain, Optional<String> after, int limit) {
    return queues
        .list(domain.map(QueueRoutes::destination), after, limit)
        .thenApply(QueueMessage.Page::of);
  }

  /** {@code name} is a message's id, or a change that is made to many. */
  private Route ofQueue(String name) {
    return concat(
        pathEnd(
            () ->
                concat(
                    get(() -> respond(() -> queues.show(id(name)).thenApply(QueueMessage::of))),
                    post(() -> changeMany(name)))),
        path(change -> post(() -> respond(() -> changeOne(name, change)))));
  }

  private CompletionStage<QueueAdmin.Changed> changeOne(String id, String change) {
    return queues.change(change(change), new Selection.Single(id(id)), Optional.empty());
  }

  private Route changeMany(String change) {
    return parameterOptional(
        "domain",
        domain ->
            parameterOptional(
                "submitter",
                submitter ->
                    parameterOptional(
                        "after",
                        after ->
                            respond(() -> changeMany(change(change), domain, submitter, after)))));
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

  private Route trace(String message) {
    return respond(() -> queues.trace(message).thenApply(QueueMessage.Page::of));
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
