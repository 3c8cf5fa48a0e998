package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Page;
import dev.staffetta.model.Refusal;
import dev.staffetta.undelete.DeletedItem;
import dev.staffetta.undelete.Selection;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /deleted}: users list and restore their own deleted mail, contacts and events. The account
 * is always the one that is logged in. Users cannot purge, so that a thief cannot either.
 */
final class DeletedMailRoute extends JmapRoute {
  private static final long MAX_REQUEST_BYTES = 16 * 1024;
  private static final int PAGE_SIZE = 50;
  private static final JsonMapper JSON = JsonMapper.builder().addModule(new Jdk8Module()).build();

  DeletedMailRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return path(
        "deleted",
        () ->
            concat(get(() -> authenticated(this::list)), post(() -> authenticated(this::restore))));
  }

  private Route list(WebLogin login) {
    return parameterMap(query -> respondOrProblem(() -> list(login, query)));
  }

  private CompletionStage<HttpResponse> list(WebLogin login, Map<String, String> query) {
    UserPorts ports = portsOf(login);
    return Stages.done()
        .thenApply(start -> ports.deleted(Optional.ofNullable(query.get("type"))))
        .thenCompose(
            items ->
                items.list(
                    login.account(),
                    Selection.ALL,
                    Optional.ofNullable(query.get("after")),
                    PAGE_SIZE))
        .thenCombine(ports.retention(), DeletedMailRoute::listing);
  }

  private Route restore(WebLogin login) {
    return extractRequest(request -> respondOrProblem(() -> restore(login, request)));
  }

  private CompletionStage<HttpResponse> restore(WebLogin login, HttpRequest request) {
    return JmapHttpResponses.read(request, MAX_REQUEST_BYTES, context())
        .thenCompose(
            json ->
                portsOf(login)
                    .deleted(field(json, "type"))
                    .restore(login.account(), selection(json), field(json, "after"), false))
        .thenApply(done -> JmapHttpResponses.json(StatusCodes.OK, tree(done)));
  }

  private static HttpResponse listing(Page<DeletedItem> page, Duration retention) {
    return JmapHttpResponses.json(
        StatusCodes.OK, tree(page).put("retentionSeconds", retention.toSeconds()));
  }

  private static ObjectNode tree(Object record) {
    return JSON.valueToTree(record);
  }

  private static Selection selection(JsonNode json) {
    // An empty request, which a form on another site could send, must not mean everything.
    if (Stream.of("id", "folder", "since").noneMatch(json::hasNonNull)) {
      throw new Refusal(Refusal.Code.CANNOT, "the request needs 'id', 'folder' or 'since'");
    }
    try {
      return new Selection(
          field(json, "folder"),
          field(json, "since").map(Instant::parse),
          field(json, "id").stream().toList(),
          false);
    } catch (DateTimeParseException e) {
      throw new Refusal(Refusal.Code.CANNOT, "'since' must be a time such as 2026-01-02T03:04:05Z");
    }
  }

  private static Optional<String> field(JsonNode json, String name) {
    return json.hasNonNull(name) ? Optional.of(json.get(name).asText()) : Optional.empty();
  }
}
