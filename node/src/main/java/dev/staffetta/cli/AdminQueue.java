package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.parameter;
import static dev.staffetta.cli.AdminConnection.query;
import static dev.staffetta.cli.AdminConnection.segment;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.QueueMessage;
import dev.staffetta.ports.Queues;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API client for the outbound queue and for message traces. */
final class AdminQueue {
  private final AdminConnection node;

  AdminQueue(AdminConnection node) {
    this.node = node;
  }

  QueueMessage.Page page(Optional<String> domain, Optional<String> after, int limit)
      throws CommandFailure {
    String query =
        query(
            Stream.of(
                Optional.of("limit=" + limit),
                parameter("domain", domain),
                parameter("after", after)));
    String answer = node.call("GET", "/v1/queue" + query);
    return AdminJson.read(answer, QueueMessage.Page.class);
  }

  QueueMessage message(String id) throws CommandFailure {
    String answer = node.call("GET", "/v1/queue/" + segment(id));
    return AdminJson.read(answer, QueueMessage.class);
  }

  /** Changes a message that waits. */
  Queues.Changed change(Queues.Change change, String id) throws CommandFailure {
    String path = "/v1/queue/" + segment(id) + "/" + word(change);
    return AdminJson.read(node.call("POST", path), Queues.Changed.class);
  }

  /**
   * Changes all messages, a domain's, or those that an account submitted; one request after the
   * other until that is done.
   */
  Queues.Changed changeAll(
      Queues.Change change, Optional<String> domain, Optional<String> submitter)
      throws CommandFailure {
    long changed = 0;
    long busy = 0;
    int silent = 0;
    Optional<String> after = Optional.empty();
    do {
      String query =
          query(
              Stream.of(
                  parameter("domain", domain),
                  parameter("submitter", submitter),
                  parameter("after", after)));
      String path = "/v1/queue/" + word(change) + query;
      Queues.Changed some = AdminJson.read(node.call("POST", path), Queues.Changed.class);
      changed += some.changed();
      busy += some.busy();
      silent += some.silent();
      after = some.next();
    } while (after.isPresent());
    return new Queues.Changed(changed, busy, after, silent);
  }

  QueueMessage.Page trace(String message) throws CommandFailure {
    String answer = node.call("GET", "/v1/trace?message=" + segment(message));
    return AdminJson.read(answer, QueueMessage.Page.class);
  }

  private static String word(Queues.Change change) {
    return change.name().toLowerCase(Locale.ROOT);
  }
}
