package dev.staffetta.web;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Answers 503 if the response to a request does not start in time ({@code web.request-timeout}).
 * Pekko HTTP's own timeout covers only HTTP/1.1. The time that the client takes to send the body
 * does not count: the timer stops while it is read, and then starts again.
 */
record RequestTimeout(Duration timeout, Materializer materializer) {
  /** Wraps a handler with the timeout. */
  Function<HttpRequest, CompletionStage<HttpResponse>> around(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> {
      Exchange exchange = new Exchange(RequestAbort.of(request));
      exchange.startTimer();
      handler
          .apply(exchange.watch(exchange.abort.attachTo(request)))
          .whenComplete(exchange::complete);
      return exchange.response;
    };
  }

  /** One request and its response. Thread-safe. */
  private final class Exchange {
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private Cancellable timer = Cancellable.alreadyCancelled();
    private final RequestAbort abort;

    Exchange(RequestAbort abort) {
      this.abort = abort;
    }

    HttpRequest watch(HttpRequest request) {
      RequestEntity entity = request.entity();
      if (entity.isStrict()) {
        return request;
      }
      Source<ByteString, Object> bytes =
          entity
              .getDataBytes()
              .watchTermination(
                  (value, end) -> {
                    stopTimer();
                    end.whenComplete((done, failure) -> startTimer());
                    return value;
                  });
      OptionalLong length = entity.getContentLengthOption();
      return request.withEntity(
          length.isPresent()
              ? HttpEntities.create(entity.getContentType(), length.getAsLong(), bytes)
              : HttpEntities.createChunked(entity.getContentType(), bytes));
    }

    void complete(HttpResponse answer, Throwable failure) {
      if (failure != null) {
        response.completeExceptionally(failure);
      } else if (!response.complete(answer)) {
        // A late response holds memory and a place among its account's concurrent requests.
        answer.entity().getDataBytes().runWith(Sink.cancelled(), materializer);
      }
      stopTimer();
    }

    synchronized void startTimer() {
      if (!response.isDone()) {
        timer =
            materializer.scheduleOnce(
                scala.jdk.javaapi.DurationConverters.toScala(timeout), this::expire);
      }
    }

    private synchronized void stopTimer() {
      timer.cancel();
    }

    private void expire() {
      response.complete(
          WebRoute.text(
              StatusCodes.SERVICE_UNAVAILABLE, "the request timed out; it may still take effect"));
      abort.fire();
    }
  }
}
