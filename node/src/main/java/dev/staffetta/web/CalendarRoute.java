package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapIds;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.listen.HttpGate;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.ConflictException;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.web.calendar.CalendarApi;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /calendar/OPERATION}: webmail's calendar. Only a browser session is admitted, whose cookie
 * counts for same-origin requests alone. An app password for mail must not reach calendars.
 */
final class CalendarRoute extends JmapRoute {

  private final AccountConcurrencyLimiter requestLimiter;
  private final AccountConcurrencyLimiter exportLimiter =
      new AccountConcurrencyLimiter("maxConcurrentExports", 2);

  CalendarRoute(WebContext context, AccountConcurrencyLimiter requestLimiter) {
    super(context);
    this.requestLimiter = requestLimiter;
  }

  @Override
  public Route route() {
    return pathPrefix(
        "calendar",
        () ->
            concat(
                path("export", () -> get(() -> inBrowserSession(this::export))),
                path(
                    operation ->
                        post(
                            () ->
                                inBrowserSession(
                                    (login, request) -> run(login, operation, request))))));
  }

  private Route inBrowserSession(
      BiFunction<WebLogin, HttpRequest, CompletionStage<HttpResponse>> handler) {
    return authenticated(
        login ->
            login.isBrowserSession()
                ? extractRequest(request -> respondOrProblem(() -> handler.apply(login, request)))
                : complete(
                    text(
                        StatusCodes.FORBIDDEN,
                        "this is for webmail only; other clients use CalDAV")));
  }

  private CompletionStage<HttpResponse> run(WebLogin login, String operation, HttpRequest request) {
    AccountId user = login.account();
    CalendarApi api = portsOf(login).calendars();
    RequestMemory memory = login.memory();
    requestLimiter.acquire(user, memory);
    return JmapHttpResponses.read(
            request,
            context().settings().jmap().maxRequestSizeInBytes(),
            size -> Math.max(JmapJson.memoryFor(size), GroupwareLimits.memoryToParse(size)),
            context())
        .thenCompose(
            json -> api.run(user, login.authority(), operation, requireAccount(user, json), memory))
        .thenApply(json -> JmapHttpResponses.json(json, request))
        .exceptionallyCompose(
            failure ->
                ConflictException.of(failure).isPresent()
                    ? CompletableFuture.completedStage(
                        text(
                            StatusCodes.PRECONDITION_FAILED,
                            "the event has changed; read it again"))
                    : CompletableFuture.failedStage(failure));
  }

  /** The cookie may be that of somebody who has since logged in, in another tab. */
  private static JsonNode requireAccount(AccountId user, JsonNode json) {
    if (json.has("accountId") && !json.get("accountId").asText().equals(JmapIds.of(user))) {
      throw new Refusal(Refusal.Code.NOPERM, "another user is logged in now; reload the page");
    }
    return json;
  }

  private CompletionStage<HttpResponse> export(WebLogin login, HttpRequest request) {
    AccountId user = login.account();
    return portsOf(login)
        .calendars()
        .export(user, request.getUri().query().getOrElse("calendar", ""))
        .thenApply(
            file -> {
              HttpGate.keepUntilSent(login.memory());
              exportLimiter.acquire(user, login.memory());
              return HttpResponse.create()
                  .withEntity(
                      HttpEntities.createChunked(
                          ContentTypes.parse("text/calendar; charset=utf-8"), file.content()))
                  .addHeader(
                      RawHeader.create(
                          "Content-Disposition", JmapDownloadRoute.disposition(file.name())))
                  .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                  .addHeader(RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"))
                  .addHeader(RawHeader.create("Cache-Control", "no-store"));
            });
  }
}
