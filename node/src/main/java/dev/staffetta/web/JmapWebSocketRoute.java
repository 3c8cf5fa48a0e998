package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.jmap.server.JmapRequest;
import dev.staffetta.jmap.server.PushStates;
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

  private final SocketMessageReader reader;
  private final AccountConcurrencyLimiter requestLimiter;
  private final int maxConcurrentRequests;

  /**
   * Creates the route.
   *
   * @param requestLimiter limits an account's concurrent requests, over HTTP and WebSocket together
   */
  JmapWebSocketRoute(WebContext context, AccountConcurrencyLimiter requestLimiter) {
    super(context);
    this.reader = new SocketMessageReader(context);
    this.requestLimiter = requestLimiter;
    this.maxConcurrentRequests = context.settings().jmap().maxConcurrentRequests();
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

  /**
   * An event on a WebSocket; events are processed in the order in which the client is to see them.
   */
  private sealed interface SocketEvent {
    /** The response to a request. */
    record Response(Outgoing said) implements SocketEvent {}

    /** The account's states have changed. */
    record StatesChanged(PushStates states) implements SocketEvent {}

    /**
     * The client enables or disables push.
     *
     * @param clientPushState the client's last push state, if it sent one
     */
    record PushRequested(Predicate<String> types, Optional<String> clientPushState)
        implements SocketEvent {}
  }

  /**
   * A message to the client.
   *
   * @param onReleased is run when the message is no longer in memory
   */
  private record Outgoing(ObjectNode json, Runnable onReleased) {}

  /**
   * The changes that the client has subscribed to.
   *
   * @param currentStates the current states; unknown at first
   * @param clientPushState the push state that the client sent, kept until the current states are
   *     known
   */
  private record PushFilter(
      Predicate<String> types, PushStates currentStates, Optional<String> clientPushState) {
    static final PushFilter NONE =
        new PushFilter(type -> false, PushStates.UNKNOWN, Optional.empty());
  }

  private Flow<Message, Message, NotUsed> messages(HttpRequest request, WebLogin login) {
    boolean eagerComplete = true;
    CloseSignal connection = CloseSignal.of(request);
    return Flow.of(Message.class)
        .mapAsync(1, message -> reader.read(message, login.account(), connection))
        // A message that stalls closes the socket, and is not worth a line in the log.
        .onErrorComplete()
        // Inside a stage, where even a stack overflow only fails this socket.
        .mapAsyncUnordered(
            maxConcurrentRequests,
            text ->
                CompletableFuture.completedStage(text)
                    .thenCompose(whole -> handleMessage(whole, login, connection)))
        .merge(
            StateChangeSource.of(context(), login, request)
                .map(states -> (SocketEvent) new SocketEvent.StatesChanged(states)),
            eagerComplete)
        .via(login.<SocketEvent>endOfEvents())
        .statefulMap(
            () -> PushFilter.NONE, JmapWebSocketRoute::applyEvent, push -> Optional.empty())
        .mapConcat(outgoing -> outgoing.map(List::of).orElse(List.of()))
        .map(outgoing -> message(outgoing, connection));
  }

  private static Message message(Outgoing outgoing, CloseSignal connection) {
    String text = new String(JmapJson.write(outgoing.json()), StandardCharsets.UTF_8);
    if (text.length() <= ResponseChunker.CHUNK_SIZE) {
      outgoing.onReleased().run();
      return TextMessage.create(text);
    }
    return TextMessage.create(
        ResponseChunker.of(text.length(), text::substring, connection, outgoing.onReleased()));
  }

  private CompletionStage<SocketEvent> handleMessage(
      Supplier<String> text, WebLogin login, CloseSignal connection) {
    Optional<String> id = Optional.empty();
    try {
      JsonNode json = JmapJson.read(text.get().getBytes(StandardCharsets.UTF_8));
      id = Optional.ofNullable(json.path("id").textValue());
      return switch (json.path("@type").asText()) {
        case "Request" -> answer(json, id, login, connection);
        case "WebSocketPushEnable" -> CompletableFuture.completedStage(parsePushEnable(json));
        case "WebSocketPushDisable" ->
            CompletableFuture.completedStage(
                new SocketEvent.PushRequested(type -> false, Optional.empty()));
        default -> throw JmapRequestException.notRequest("@type is none of RFC 8887 4.3");
      };
    } catch (JmapRequestException e) {
      return CompletableFuture.completedStage(error(e, id));
    }
  }

  private static SocketEvent parsePushEnable(JsonNode json) {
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
    return requestLimiter.run(
        account,
        onReleased ->
            context()
                .process(JmapRequest.read(json), login, connection, new RequestAbort())
                .thenApply(
                    response -> {
                      ObjectNode responseJson = response.json().put("@type", "Response");
                      id.ifPresent(request -> responseJson.put("requestId", request));
                      // The socket may close before the response is sent.
                      Runnable unregister = connection.listen(onReleased);
                      return new SocketEvent.Response(
                          new Outgoing(
                              responseJson,
                              () -> {
                                unregister.run();
                                onReleased.run();
                              }));
                    }));
  }

  private static SocketEvent error(JmapRequestException error, Optional<String> id) {
    ObjectNode errorJson = error.json().put("@type", "RequestError");
    id.ifPresentOrElse(
        request -> errorJson.put("requestId", request), () -> errorJson.putNull("requestId"));
    return new SocketEvent.Response(new Outgoing(errorJson, () -> {}));
  }

  private static Pair<PushFilter, Optional<Outgoing>> applyEvent(
      PushFilter push, SocketEvent event) {
    if (event instanceof SocketEvent.Response answer) {
      return Pair.create(push, Optional.of(answer.said()));
    }
    PushFilter next;
    PushStates before;
    if (event instanceof SocketEvent.PushRequested wanted) {
      next = new PushFilter(wanted.types(), push.currentStates(), wanted.clientPushState());
      before = push.currentStates().asKnown(wanted.clientPushState());
    } else {
      PushStates now = ((SocketEvent.StatesChanged) event).states();
      next = new PushFilter(push.types(), now, Optional.empty());
      before =
          push.currentStates().equals(PushStates.UNKNOWN)
              ? now.asKnown(push.clientPushState())
              : push.currentStates();
    }
    return Pair.create(
        next,
        next.currentStates()
            .changeSince(before, next.types())
            .map(
                change ->
                    new Outgoing(change.put("pushState", next.currentStates().id()), () -> {})));
  }
}
