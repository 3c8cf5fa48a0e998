package dev.staffetta.web;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.staffetta.async.Stages;
import dev.staffetta.dav.DavException;
import dev.staffetta.dav.DavRequest;
import dev.staffetta.dav.DavResponse;
import dev.staffetta.dav.server.DavServer;
import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Carries one authenticated request from HTTP to the DAV server, and its response back. */
record DavExchange(
    WebContext context, HttpRequest request, WebLogin login, DavRequestQueue.Ticket ticket) {
  private static final long MAX_DRAINED_BYTES = 100 << 20;

  /** Stored content, including the XML of dead properties, must be inert in a browser. */
  private static final List<HttpHeader> COMMON_HEADERS =
      List.of(
          RawHeader.create("Content-Security-Policy", "sandbox; default-src 'none'"),
          RawHeader.create("Cache-Control", "no-store"));

  /**
   * The body is read before the request's turn: under HTTP/2, the unread bodies of waiting requests
   * would fill the connection's window and block the running ones.
   */
  CompletionStage<HttpResponse> run() {
    return Stages.done()
        .thenCompose(start -> readBody())
        .thenCompose(
            body ->
                ticket
                    .awaitTurn()
                    .thenComposeAsync(turn -> handle(body), context.system().executionContext()))
        .exceptionally(DavServer::errorResponse)
        .thenApply(this::toHttp)
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                ticket.leave();
              }
            });
  }

  private CompletionStage<ByteString> readBody() {
    int maxBytes = DavRequest.maxBodySizeInBytes(request.method().value());
    Supplier<DavException> tooLarge =
        () ->
            new DavException(
                413, "the body of this request may have at most " + maxBytes + " bytes");
    if (request.entity().getContentLengthOption().orElse(0) > maxBytes) {
      throw tooLarge.get();
    }
    if (request.entity() instanceof HttpEntity.Strict whole) {
      ticket.reserve(whole.getData().size());
      return completedFuture(whole.getData().compact());
    }
    // A refused body is read to its end: under HTTP/2, cancelling it would reset the stream, and
    // the client would not see the reason.
    AtomicReference<RuntimeException> refused = new AtomicReference<>();
    return request
        .entity()
        .getDataBytes()
        .limitWeighted(MAX_DRAINED_BYTES, part -> (long) part.size())
        .completionTimeout(JmapHttpResponses.bodyTimeout(maxBytes, context))
        .runFold(
            new ByteStringBuilder(),
            (body, part) -> {
              if (body.length() + part.size() > maxBytes) {
                refused.compareAndSet(null, tooLarge.get());
              }
              try {
                if (refused.get() == null) {
                  ticket.reserve(part.size());
                  // Copied, because a small part may keep a large network buffer alive.
                  body.putBytes(part.toArrayUnsafe());
                }
              } catch (Refusal | DavException noRoom) {
                refused.set(noRoom);
              }
              return body;
            },
            context.system())
        .handle(
            (body, failure) -> {
              if (refused.get() != null) {
                throw refused.get();
              }
              if (failure != null) {
                throw Refusal.of(failure);
              }
              return body.result().compact();
            });
  }

  private CompletionStage<DavResponse> handle(ByteString body) {
    if (isAborted()) {
      throw new Refusal(Refusal.Code.UNAVAILABLE, "the request was cancelled");
    }
    Map<String, String> headers = new HashMap<>();
    request
        .getHeaders()
        .forEach(
            header ->
                headers.merge(
                    header.lowercaseName(), header.value(), (first, next) -> first + ", " + next));
    headers.keySet().removeAll(Set.of("authorization", "cookie"));
    headers.put("content-type", request.entity().getContentType().toString());
    DavRequest converted =
        new DavRequest(request.method().value(), request.getUri().getPathString(), headers, body);
    CompletionStage<Void> aborted =
        ticket.evicted().acceptEither(RequestAbort.of(request).fired(), none -> {});
    return new UserPorts(context, login)
        .dav()
        .handle(login.account(), converted, aborted, ticket::reserveResponse);
  }

  private HttpResponse toHttp(DavResponse response) {
    List<HttpHeader> headers = new ArrayList<>(COMMON_HEADERS);
    response
        .headers()
        .forEach(
            (name, value) -> {
              if (!name.equals(DavResponse.CONTENT_TYPE)) {
                headers.add(RawHeader.create(name, value));
              }
            });
    return HttpResponse.create()
        .withStatus(response.status())
        .addHeaders(headers)
        .withEntity(entity(response));
  }

  /** Leaves the queue, now or when a large body has been sent. */
  private ResponseEntity entity(DavResponse response) {
    ContentType type =
        Optional.ofNullable(response.headers().get(DavResponse.CONTENT_TYPE))
            .map(ContentTypes::parse)
            .orElse(ContentTypes.NO_CONTENT_TYPE);
    ByteString body = response.body();
    boolean isWhole = response.rest().isEmpty();
    boolean isHead = request.method().equals(HttpMethods.HEAD);
    if (isWhole && body.size() <= (isHead ? 0 : ResponseChunker.CHUNK_SIZE)) {
      ticket.leave();
      return HttpEntities.create(type, body);
    }
    if (isHead || isAborted()) {
      response.rest().ifPresent(rest -> rest.runWith(Sink.cancelled(), context.system()));
      ticket.leave();
      if (!isHead) {
        throw new Refusal(Refusal.Code.UNAVAILABLE, "the request was cancelled");
      }
      return isWhole
          ? HttpEntities.create(type, body.size(), Source.empty())
          : HttpEntities.createChunked(type, Source.empty());
    }
    Source<ByteString, NotUsed> chunks =
        new DavResponseBody(response, context.system()).chunks(ticket, CloseSignal.of(request));
    return isWhole
        ? HttpEntities.create(type, body.size(), chunks)
        : HttpEntities.createChunked(type, chunks);
  }

  private boolean isAborted() {
    return RequestAbort.of(request).fired().isDone();
  }
}
