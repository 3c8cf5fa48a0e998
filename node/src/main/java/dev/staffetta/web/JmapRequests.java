package dev.staffetta.web;

import dev.staffetta.jmap.JmapProcessor;
import dev.staffetta.jmap.JmapRequest;
import dev.staffetta.jmap.submission.Outbox;
import java.time.Clock;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;

/** {@code /jmap/api}: requests with method calls (RFC 8620 3). */
final class JmapRequests extends JmapPath {
  private final JmapProcessor processor;
  private final PerAccount running;

  /**
   * All that its account may ask.
   *
   * @param running requests, by whichever path they came
   */
  JmapRequests(WebContext context, PerAccount running) {
    super(context);
    this.processor =
        new JmapProcessor(context.ports(), context.settings().jmap(), context.uploads());
    Outbox.start(context.ports(), Clock.systemUTC());
    PushDesk.start(context);
    this.running = running;
  }

  @Override
  public Route route() {
    return pathPrefix(
        "jmap",
        () ->
            path(
                "api",
                () ->
                    post(
                        () ->
                            loggedIn(
                                login ->
                                    extractRequest(
                                        request ->
                                            answered(
                                                () ->
                                                    running.run(
                                                        login.account(),
                                                        taken ->
                                                            answer(request, login, taken))))))));
  }

  private CompletionStage<HttpResponse> answer(
      HttpRequest request, WebLogin login, Runnable taken) {
    return JmapReplies.read(
            request.entity(), context().settings().jmap().maxRequestSizeInBytes(), context())
        .thenCompose(
            json ->
                processor.answer(
                    JmapRequest.read(json),
                    login.account(),
                    login.credential(),
                    context().session(login.account()).state()))
        .thenApply(response -> JmapReplies.json(response.json(), Farewell.of(request), taken));
  }
}
