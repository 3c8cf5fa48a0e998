package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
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
  private static final ContentType PROBLEM =
      MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8).toContentType();

  /** Bytes a second. Who sends less holds a connection, and perhaps a place, for nothing. */
  private static final long MIN_BYTES_PER_SECOND = 8 * 1024;

  private JmapHttpResponses() {}

  /**
   * The JSON of a request's body, whole; an empty body is an empty object. Fails with {@link
   * JmapRequestException}.
   */
  static CompletionStage<JsonNode> read(HttpEntity entity, long most, WebContext context) {
    if (entity.isKnownEmpty()) {
      return CompletableFuture.completedStage(JmapJson.object());
    }
    if (!entity.getContentType().mediaType().equals(MediaTypes.APPLICATION_JSON)) {
      return CompletableFuture.failedStage(
          JmapRequestException.notJson("a request is of the type application/json"));
    }
    return entity
        .getDataBytes()
        // A client that still sends when the answer comes may never see it: so it is heard out.
        .limitWeighted(2 * most, bytes -> (long) bytes.size())
        .completionTimeout(bodyTimeout(most, context))
        .runFold(
            Optional.of(ByteString.emptyByteString()),
            (all, next) ->
                all.map(before -> before.concat(next)).filter(bytes -> bytes.size() <= most),
            context.system())
        .exceptionally(
            failure -> {
              throw isLate(failure)
                  ? new Refusal(Refusal.Code.UNAVAILABLE, "timed out reading the request")
                  : tooLarge(most);
            })
        .thenApply(all -> JmapJson.read(all.orElseThrow(() -> tooLarge(most)).toArray()));
  }

  private static JmapRequestException tooLarge(long most) {
    return JmapRequestException.limit("maxSizeRequest", "at most " + most + " bytes");
  }

  /** How long a body may take to come that may have so many bytes. */
  static Duration bodyTimeout(long most, WebContext context) {
    return context.settings().web().headerTimeout().plusSeconds(most / MIN_BYTES_PER_SECOND);
  }

  private static boolean isLate(Throwable failure) {
    return failure instanceof TimeoutException || failure.getCause() instanceof TimeoutException;
  }

  static HttpResponse json(StatusCode status, JsonNode json) {
    return of(status, ContentTypes.APPLICATION_JSON, json);
  }

  /**
   * The same, which may be large.
   *
   * @param connection on which it is sent
   * @param taken is run when it is no longer in memory
   */
  static HttpResponse json(JsonNode json, CloseSignal connection, Runnable taken) {
    ByteString bytes = ByteString.fromArrayUnsafe(JmapJson.write(json));
    if (bytes.size() <= ResponseChunker.CHUNK_SIZE) {
      taken.run();
      return HttpResponse.create()
          .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, bytes));
    }
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_JSON,
                bytes.size(),
                ResponseChunker.of(bytes.size(), bytes::slice, connection, taken)));
  }

  /** A request that is refused as a whole. */
  static HttpResponse problem(JmapRequestException error) {
    return of(StatusCodes.get(error.status()), PROBLEM, error.json());
  }

  private static HttpResponse of(StatusCode status, ContentType type, JsonNode json) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(type, ByteString.fromArrayUnsafe(JmapJson.write(json))));
  }
}
