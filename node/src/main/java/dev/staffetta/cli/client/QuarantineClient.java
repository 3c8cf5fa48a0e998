package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.QuarantineInfo;
import dev.staffetta.admin.mail.QuarantineInfo.QuarantinePage;
import dev.staffetta.admin.mail.QuarantineInfo.QuarantinedMessage;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API client for a domain's quarantine. */
public final class QuarantineClient {
  private static final int PAGE_SIZE = 200;
  private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(3);

  private final AdminConnection connection;

  QuarantineClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** The newest messages, at most {@code limit}. */
  public QuarantinePage list(String domain, int limit) throws CommandFailedException {
    List<QuarantineInfo> messages = new ArrayList<>();
    Optional<String> after = Optional.empty();
    QuarantinePage page;
    do {
      int wanted = Math.min(PAGE_SIZE, limit - messages.size());
      String query = query(Stream.of(Optional.of("limit=" + wanted), parameter("after", after)));
      page =
          AdminJson.readResponse(
              connection.call("GET", path(domain) + query), QuarantinePage.class);
      messages.addAll(page.messages());
      after = page.next();
    } while (after.isPresent() && messages.size() < limit);
    return new QuarantinePage(messages, after, page.usedBytes(), page.maxBytes());
  }

  public QuarantinedMessage show(String domain, String id) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", path(domain, id)), QuarantinedMessage.class);
  }

  public void release(String domain, String id) throws CommandFailedException {
    connection.call(
        "POST", path(domain, id) + "/release", BodyPublishers.noBody(), RELEASE_TIMEOUT);
  }

  public void delete(String domain, String id) throws CommandFailedException {
    connection.call("DELETE", path(domain, id));
  }

  private static String path(String domain) {
    return "/v1/domains/" + segment(domain) + "/quarantine";
  }

  private static String path(String domain, String id) {
    return path(domain) + "/" + segment(id);
  }
}
