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
  private final AccountConcurrencyLimiter buffered;

  SocketMessageReader(WebContext context) {
    this.context = context;
    this.maxLength = context.settings().jmap().maxRequestSizeInBytes();
    this.buffered =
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
    Source<String, ?> pieces = message.asTextMessage().getStreamedText();
    if (message.isStrict()) {
      // It came in one read from the network, so it is small.
      return collect(pieces)
          .thenApply(text -> () -> text.orElseThrow(SocketMessageReader::notText));
    }
    try {
      return buffered.run(
          account, release -> collect(pieces).thenApply(text -> held(text, release, connection)));
    } catch (JmapRequestException tooMany) {
      return refuse(pieces, tooMany);
    }
  }

  private static Supplier<String> held(
      Optional<String> text, Runnable release, CloseSignal connection) {
    Runnable forget = connection.listen(release);
    return () -> {
      forget.run();
      release.run();
      return text.orElseThrow(SocketMessageReader::notText);
    };
  }

  /** Empty: it is too long. */
  private CompletionStage<Optional<String>> collect(Source<String, ?> pieces) {
    return withDeadline(pieces)
        .runFold(
            Optional.of(new StringBuilder()),
            (all, next) ->
                all.filter(text -> next.length() <= maxLength - text.length())
                    .map(text -> text.append(next)),
            context.system())
        .thenApply(all -> all.map(StringBuilder::toString));
  }

  private <T> CompletionStage<Supplier<String>> refuse(
      Source<T, ?> pieces, JmapRequestException error) {
    return withDeadline(pieces)
        .runWith(Sink.ignore(), context.system())
        .thenApply(
            done ->
                () -> {
                  throw error;
                });
  }

  private <T> Source<T, ?> withDeadline(Source<T, ?> pieces) {
    Duration pause = context.settings().web().headerTimeout();
    return pieces
        .idleTimeout(pause)
        .completionTimeout(JmapHttpResponses.bodyTimeout(maxLength, context));
  }

  private static JmapRequestException notText() {
    return JmapRequestException.limit(
        "maxSizeRequest", "expected a text message within the size limit");
  }
}
