package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.QueueMessage;
import dev.staffetta.ports.QueueAdmin;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API client for the outbound queue and for message traces. */
public final class QueueClient {
  private final AdminConnection node;

  QueueClient(AdminConnection node) {
    this.node = node;
  }

  public QueueMessage.Page page(Optional<String> domain, Optional<String> after, int limit)
      throws CommandFailedException {
    String query =
        query(
            Stream.of(
                Optional.of("limit=" + limit),
                parameter("domain", domain),
                parameter("after", after)));
    String answer = node.call("GET", "/v1/queue" + query);
    return AdminJson.readResponse(answer, QueueMessage.Page.class);
  }

  public QueueMessage message(String id) throws CommandFailedException {
    String answer = node.call("GET", "/v1/queue/" + segment(id));
    return AdminJson.readResponse(answer, QueueMessage.class);
  }

  /** Changes a message that waits. */
  public QueueAdmin.Changed change(QueueAdmin.Change change, String id)
      throws CommandFailedException {
    String path = "/v1/queue/" + segment(id) + "/" + word(change);
    return AdminJson.readResponse(node.call("POST", path), QueueAdmin.Changed.class);
  }

  /**
   * Changes all messages, a domain's, or those that an account submitted; one request after the
   * other until that is done.
   */
  public QueueAdmin.Changed changeAll(
      QueueAdmin.Change change, Optional<String> domain, Optional<String> submitter)
      throws CommandFailedException {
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
      QueueAdmin.Changed some =
          AdminJson.readResponse(node.call("POST", path), QueueAdmin.Changed.class);
      changed += some.changed();
      busy += some.busy();
      silent += some.silent();
      after = some.next();
    } while (after.isPresent());
    return new QueueAdmin.Changed(changed, busy, after, silent);
  }

  public QueueMessage.Page trace(String message) throws CommandFailedException {
    String answer = node.call("GET", "/v1/trace?message=" + segment(message));
    return AdminJson.readResponse(answer, QueueMessage.Page.class);
  }

  private static String word(QueueAdmin.Change change) {
    return change.name().toLowerCase(Locale.ROOT);
  }
}
