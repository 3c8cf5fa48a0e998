package dev.staffetta.web;

import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Collects the text of WebSocket messages, within limits. A message has a maximum size and a
 * deadline, and an account may have only so many in memory at a time, over all its sockets to this
 * node. Thread-safe.
 */
final class SocketMessageReader {
  private final WebContext context;
  private final int maxLength;
  private final AccountConcurrencyLimiter bufferLimiter;

  SocketMessageReader(WebContext context) {
    this.context = context;
    this.maxLength = context.settings().jmap().maxRequestSizeInBytes();
    this.bufferLimiter =
        new AccountConcurrencyLimiter(
            "maxConcurrentRequests", context.settings().jmap().maxConcurrentRequests());
  }

  /**
   * Reads a message to its end.
   *
   * @return gives the text, or throws {@link JmapRequestException}; the text counts against the
   *     account until then. Fails, and so closes the socket, when the message stalls
   */
  CompletionStage<Supplier<String>> read(
      Message message, AccountId account, CloseSignal connection) {
    if (!message.isText()) {
      return refuse(message.asBinaryMessage().getStreamedData(), notText());
    }
    Source<String, ?> fragments = message.asTextMessage().getStreamedText();
    if (message.isStrict()) {
      // A strict message arrived in one network read, so it is small.
      return collect(fragments)
          .thenApply(text -> () -> text.orElseThrow(SocketMessageReader::notText));
    }
    try {
      return bufferLimiter.run(
          account,
          release ->
              collect(fragments).thenApply(text -> releaseOnRead(text, release, connection)));
    } catch (JmapRequestException tooMany) {
      return refuse(fragments, tooMany);
    }
  }

  private static Supplier<String> releaseOnRead(
      Optional<String> text, Runnable release, CloseSignal connection) {
    Runnable unregister = connection.listen(release);
    return () -> {
      unregister.run();
      release.run();
      return text.orElseThrow(SocketMessageReader::notText);
    };
  }

  /** Joins the fragments of a message; empty if it is too long. */
  private CompletionStage<Optional<String>> collect(Source<String, ?> fragments) {
    return withDeadline(fragments)
        .runFold(
            Optional.of(new StringBuilder()),
            (all, next) ->
                all.filter(text -> next.length() <= maxLength - text.length())
                    .map(text -> text.append(next)),
            context.system())
        .thenApply(all -> all.map(StringBuilder::toString));
  }

  private <T> CompletionStage<Supplier<String>> refuse(
      Source<T, ?> fragments, JmapRequestException error) {
    return withDeadline(fragments)
        .runWith(Sink.ignore(), context.system())
        .thenApply(
            done ->
                () -> {
                  throw error;
                });
  }

  private <T> Source<T, ?> withDeadline(Source<T, ?> fragments) {
    Duration idleTimeout = context.settings().web().headerTimeout();
    return fragments
        .idleTimeout(idleTimeout)
        .completionTimeout(JmapHttpResponses.bodyTimeout(maxLength, context));
  }

  private static JmapRequestException notText() {
    return JmapRequestException.limit(
        "maxSizeRequest", "expected a text message within the size limit");
  }
}
