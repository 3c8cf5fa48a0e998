package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.async.Stages;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.util.ByteString;

/** Builds the HTTP responses of the JMAP routes, and reads their JSON request bodies. */
final class JmapHttpResponses {
  private static final ContentType PROBLEM_JSON =
      MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8).toContentType();

  /**
   * The minimum upload rate. A slower client would tie up a connection and perhaps a request slot.
   */
  private static final long MIN_BYTES_PER_SECOND = 8 * 1024;

  private JmapHttpResponses() {}

  /**
   * Reads a whole request body as JSON; an empty body is an empty object. Fails with {@link
   * JmapRequestException}.
   */
  static CompletionStage<JsonNode> read(HttpEntity entity, long maxBytes, WebContext context) {
    if (entity.isKnownEmpty()) {
      return CompletableFuture.completedStage(JmapJson.object());
    }
    if (!entity.getContentType().mediaType().equals(MediaTypes.APPLICATION_JSON)) {
      return CompletableFuture.failedStage(
          JmapRequestException.notJson("a request is of the type application/json"));
    }
    return readBytes(entity, maxBytes, context).thenApply(bytes -> JmapJson.read(bytes.toArray()));
  }

  /** Reads a whole request body; fails with {@link JmapRequestException} if it is too large. */
  static CompletionStage<ByteString> readBytes(
      HttpEntity entity, long maxBytes, WebContext context) {
    return entity
        .getDataBytes()
        // A client that is still sending may never see the response, so an oversized body is
        // drained up to twice the limit.
        .limitWeighted(2 * maxBytes, bytes -> (long) bytes.size())
        .completionTimeout(bodyTimeout(maxBytes, context))
        .runFold(
            Optional.of(ByteString.emptyByteString()),
            (all, next) ->
                all.map(before -> before.concat(next)).filter(bytes -> bytes.size() <= maxBytes),
            context.system())
        .exceptionally(
            failure -> {
              if (Stages.cause(failure) instanceof Refusal ended) {
                throw ended;
              }
              throw isTimeout(failure)
                  ? new Refusal(Refusal.Code.UNAVAILABLE, "timed out reading the request")
                  : tooLarge(maxBytes);
            })
        .thenApply(all -> all.orElseThrow(() -> tooLarge(maxBytes)));
  }

  private static JmapRequestException tooLarge(long maxBytes) {
    return JmapRequestException.limit("maxSizeRequest", "at most " + maxBytes + " bytes");
  }

  /** How long a body of up to the given size may take to arrive. */
  static Duration bodyTimeout(long maxBytes, WebContext context) {
    return context.settings().web().headerTimeout().plusSeconds(maxBytes / MIN_BYTES_PER_SECOND);
  }

  private static boolean isTimeout(Throwable failure) {
    return failure instanceof TimeoutException || failure.getCause() instanceof TimeoutException;
  }

  static HttpResponse json(StatusCode status, JsonNode json) {
    return of(status, ContentTypes.APPLICATION_JSON, json);
  }

  /**
   * Builds a JSON response that may be large.
   *
   * @param connection the close signal of the connection that it is sent on
   * @param onReleased is run when the response is no longer in memory
   */
  static HttpResponse json(JsonNode json, CloseSignal connection, Runnable onReleased) {
    ByteString bytes = ByteString.fromArrayUnsafe(JmapJson.write(json));
    if (bytes.size() <= ResponseChunker.CHUNK_SIZE) {
      onReleased.run();
      return HttpResponse.create()
          .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, bytes));
    }
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_JSON,
                bytes.size(),
                ResponseChunker.of(bytes.size(), bytes::slice, connection, onReleased)));
  }

  /** The response to a request that is refused as a whole. */
  static HttpResponse problem(JmapRequestException error) {
    return of(StatusCodes.get(error.status()), PROBLEM_JSON, error.json());
  }

  private static HttpResponse of(StatusCode status, ContentType type, JsonNode json) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(type, ByteString.fromArrayUnsafe(JmapJson.write(json))));
  }
}
