package dev.staffetta.web;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Drains, within limits, the body of a request that has already been rejected. Most clients read
 * the response only after sending everything, and never see it if the connection closes before
 * that.
 *
 * @param mostBytes that are listened to
 * @param timeout for them
 */
record RequestBodyDrainer(long mostBytes, Duration timeout, Materializer materializer) {
  /** Answers a request, and gives the response on when it can be seen. */
  CompletionStage<HttpResponse> around(
      HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> handler)
      throws Exception {
    if (request.entity().isStrict()) {
      return handler.apply(request);
    }
    AtomicBoolean isRead = new AtomicBoolean();
    HttpRequest noting = request.withEntity(noting(request.entity(), isRead));
    return handler
        .apply(noting)
        .thenCompose(
            response ->
                // Who asks first whether he may send it learns it by the answer (RFC 9110 10.1.1).
                isRead.get() || request.getHeader("Expect").isPresent()
                    ? CompletableFuture.completedStage(response)
                    : noting
                        .entity()
                        .getDataBytes()
                        .limitWeighted(mostBytes, bytes -> (long) bytes.size())
                        .completionTimeout(timeout)
                        .runWith(Sink.ignore(), materializer)
                        .handle((heard, failure) -> response));
  }

  /** The same body, which tells when somebody reads it. */
  private static RequestEntity noting(RequestEntity entity, AtomicBoolean isRead) {
    Source<ByteString, Object> bytes =
        entity
            .getDataBytes()
            .mapMaterializedValue(
                started -> {
                  isRead.set(true);
                  return started;
                });
    OptionalLong length = entity.getContentLengthOption();
    return length.isPresent()
        ? HttpEntities.create(entity.getContentType(), length.getAsLong(), bytes)
        : HttpEntities.createChunked(entity.getContentType(), bytes);
  }
}
