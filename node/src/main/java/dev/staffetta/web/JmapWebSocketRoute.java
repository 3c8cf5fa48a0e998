package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapProcessor;
import dev.staffetta.jmap.JmapRequest;
import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.jmap.PushStates;
import dev.staffetta.model.AccountId;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;

/** {@code /jmap/ws}: JMAP over a WebSocket (RFC 8887). */
final class JmapWebSocketRoute extends JmapRoute {
  private static final String PROTOCOL = "jmap";

  private final JmapProcessor processor;
  private final SocketMessageReader reader;
  private final AccountConcurrencyLimiter running;
  private final int atOnce;

  /**
   * For all who may log in.
   *
   * @param running requests, by whichever path they came
   */
  JmapWebSocketRoute(WebContext context, AccountConcurrencyLimiter running) {
    super(context);
    this.processor =
        new JmapProcessor(context.ports(), context.settings().jmap(), context.uploads());
    this.reader = new SocketMessageReader(context);
    this.running = running;
    this.atOnce = context.settings().jmap().maxConcurrentRequests();
  }

  @Override
  public Route route() {
    return pathPrefix(
        "jmap",
        () ->
            path(
                "ws",
                () ->
                    get(
                        () ->
                            authenticated(
                                login ->
                                    extractRequest(
                                        request ->
                                            ifSessionIsAvailable(
                                                login, () -> open(request, login)))))));
  }

  private HttpResponse open(HttpRequest request, WebLogin login) {
    Optional<WebSocketUpgrade> upgrade = request.getAttribute(AttributeKeys.webSocketUpgrade);
    boolean isJmap =
        upgrade
            .filter(
                socket -> {
                  Set<String> wanted = new HashSet<>();
                  socket.getRequestedProtocols().forEach(wanted::add);
                  return wanted.contains(PROTOCOL);
                })
            .isPresent();
    return isJmap
        ? upgrade.get().handleMessagesWith(messages(request, login), PROTOCOL)
        : text(StatusCodes.BAD_REQUEST, "open a WebSocket with the protocol jmap (RFC 8887 4.1)");
  }

  /** What happens on a socket, in the order in which it is said to the client. */
  private sealed interface SocketEvent {
    /** An answer. */
    record Response(Outgoing said) implements SocketEvent {}

    /** The account's states have changed. */
    record StatesChanged(PushStates states) implements SocketEvent {}

    /**
     * The client wants to hear of changes, or no more.
     *
     * @param known the last states that it has, if it says so
     */
    record PushRequested(Predicate<String> types, Optional<String> known) implements SocketEvent {}
  }

  /**
   * What the client is told.
   *
   * @param taken is run when it is no longer in memory
   */
  private record Outgoing(ObjectNode json, Runnable taken) {}

  /**
   * What the client wants to hear of.
   *
   * @param now the states as they are; unknown at first
   * @param known what it says that it has, until they are known
   */
  private record PushFilter(Predicate<String> types, PushStates now, Optional<String> known) {
    static final PushFilter NONE =
        new PushFilter(type -> false, PushStates.UNKNOWN, Optional.empty());
  }

  private Flow<Message, Message, NotUsed> messages(HttpRequest request, WebLogin login) {
    boolean isOverWithEither = true;
    CloseSignal connection = CloseSignal.of(request);
    return Flow.of(Message.class)
        .mapAsync(1, message -> reader.read(message, login.account(), connection))
        // A message that stalls closes the socket, and is not worth a line in the log.
        .onErrorComplete()
        // Inside a stage, where even a stack overflow only fails this socket.
        .mapAsyncUnordered(
            atOnce,
            text ->
                CompletableFuture.completedStage(text)
                    .thenCompose(whole -> heard(whole, login, connection)))
        .merge(
            StateChangeSource.of(context(), login, request)
                .map(states -> (SocketEvent) new SocketEvent.StatesChanged(states)),
            isOverWithEither)
        .statefulMap(() -> PushFilter.NONE, JmapWebSocketRoute::said, push -> Optional.empty())
        .mapConcat(said -> said.map(List::of).orElse(List.of()))
        .map(said -> message(said, connection));
  }

  private static Message message(Outgoing said, CloseSignal connection) {
    String text = new String(JmapJson.write(said.json()), StandardCharsets.UTF_8);
    if (text.length() <= ResponseChunker.CHUNK_SIZE) {
      said.taken().run();
      return TextMessage.create(text);
    }
    return TextMessage.create(
        ResponseChunker.of(text.length(), text::substring, connection, said.taken()));
  }

  private CompletionStage<SocketEvent> heard(
      Supplier<String> text, WebLogin login, CloseSignal connection) {
    Optional<String> id = Optional.empty();
    try {
      JsonNode json = JmapJson.read(text.get().getBytes(StandardCharsets.UTF_8));
      id = Optional.ofNullable(json.path("id").textValue());
      return switch (json.path("@type").asText()) {
        case "Request" -> answer(json, id, login, connection);
        case "WebSocketPushEnable" -> CompletableFuture.completedStage(wanted(json));
        case "WebSocketPushDisable" ->
            CompletableFuture.completedStage(
                new SocketEvent.PushRequested(type -> false, Optional.empty()));
        default -> throw JmapRequestException.notRequest("@type is none of RFC 8887 4.3");
      };
    } catch (JmapRequestException e) {
      return CompletableFuture.completedStage(error(e, id));
    }
  }

  private static SocketEvent wanted(JsonNode json) {
    JsonNode types = json.path("dataTypes");
    Set<String> named = new HashSet<>();
    types.forEach(type -> named.add(type.asText()));
    return new SocketEvent.PushRequested(
        types.isArray() ? named::contains : type -> true,
        Optional.ofNullable(json.path("pushState").textValue()));
  }

  private CompletionStage<SocketEvent> answer(
      JsonNode json, Optional<String> id, WebLogin login, CloseSignal connection) {
    AccountId account = login.account();
    return running.run(
        account,
        taken ->
            context()
                .process(processor, JmapRequest.read(json), login, connection)
                .thenApply(
                    response -> {
                      ObjectNode said = response.json().put("@type", "Response");
                      id.ifPresent(request -> said.put("requestId", request));
                      // The socket may end before anybody says it.
                      Runnable forget = connection.listen(taken);
                      return new SocketEvent.Response(
                          new Outgoing(
                              said,
                              () -> {
                                forget.run();
                                taken.run();
                              }));
                    }));
  }

  private static SocketEvent error(JmapRequestException error, Optional<String> id) {
    ObjectNode said = error.json().put("@type", "RequestError");
    id.ifPresentOrElse(request -> said.put("requestId", request), () -> said.putNull("requestId"));
    return new SocketEvent.Response(new Outgoing(said, () -> {}));
  }

  private static Pair<PushFilter, Optional<Outgoing>> said(PushFilter push, SocketEvent heard) {
    if (heard instanceof SocketEvent.Response answer) {
      return Pair.create(push, Optional.of(answer.said()));
    }
    PushFilter next;
    PushStates before;
    if (heard instanceof SocketEvent.PushRequested wanted) {
      next = new PushFilter(wanted.types(), push.now(), wanted.known());
      before = push.now().asKnown(wanted.known());
    } else {
      PushStates now = ((SocketEvent.StatesChanged) heard).states();
      next = new PushFilter(push.types(), now, Optional.empty());
      before = push.now().equals(PushStates.UNKNOWN) ? now.asKnown(push.known()) : push.now();
    }
    return Pair.create(
        next,
        next.now()
            .changeSince(before, next.types())
            .map(change -> new Outgoing(change.put("pushState", next.now().id()), () -> {})));
  }
}
