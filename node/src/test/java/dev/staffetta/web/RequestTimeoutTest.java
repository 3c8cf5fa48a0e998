package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RequestTimeoutTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  @AutoClose("terminate")
  private final ActorSystem system =
      ActorSystem.create(
          "timeout",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));

  private final RequestTimeout timeout =
      new RequestTimeout(Duration.ofSeconds(1), Materializer.matFromSystem(system));

  @Test
  void aLateResponseIsReplacedAndReleased() throws Exception {
    CompletableFuture<HttpResponse> late = new CompletableFuture<>();
    assertThat(
            timeout
                .around(request -> late)
                .apply(HttpRequest.create())
                .thenApply(HttpResponse::status))
        .succeedsWithin(WAIT)
        .isEqualTo(StatusCodes.SERVICE_UNAVAILABLE);

    CompletableFuture<Done> released = new CompletableFuture<>();
    Source<ByteString, ?> body =
        Source.<ByteString>never()
            .watchTermination((value, end) -> end.thenAccept(released::complete));
    late.complete(
        HttpResponse.create()
            .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_JSON, body)));
    assertThat(released).succeedsWithin(WAIT);
  }

  @Test
  void theTimeOfASlowUploadDoesNotCount() throws Exception {
    CompletableFuture<ByteString> sent = new CompletableFuture<>();
    Source<ByteString, ?> body = Source.completionStage(sent);
    CompletionStage<HttpResponse> response =
        timeout
            .around(
                request ->
                    request
                        .entity()
                        .getDataBytes()
                        .runWith(Sink.ignore(), system)
                        .thenCompose(read -> new CompletableFuture<HttpResponse>()))
            .apply(
                HttpRequest.POST("/")
                    .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_JSON, body)));

    // A later request times out first.
    assertThat(timeout.around(request -> new CompletableFuture<>()).apply(HttpRequest.create()))
        .succeedsWithin(WAIT);
    assertThat(response).isNotDone();

    sent.complete(ByteString.fromString("{}"));
    assertThat(response.thenApply(HttpResponse::status))
        .succeedsWithin(WAIT)
        .isEqualTo(StatusCodes.SERVICE_UNAVAILABLE);
  }
}
