package dev.staffetta.web;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The signal that nobody waits for a request's response any more: the client has reset its stream
 * or closed its side of the connection, or the request has timed out.
 */
final class RequestAbort {
  private static final AttributeKey<RequestAbort> KEY =
      AttributeKey.create("abort", RequestAbort.class);

  private final CompletableFuture<Void> aborted = new CompletableFuture<>();

  /** The request's signal, or a new one if it has none. */
  static RequestAbort of(HttpRequest request) {
    return request.getAttribute(KEY).orElseGet(RequestAbort::new);
  }

  HttpRequest attachTo(HttpRequest request) {
    return request.addAttribute(KEY, this);
  }

  void fire() {
    aborted.complete(null);
  }

  CompletableFuture<Void> fired() {
    return aborted;
  }
}
