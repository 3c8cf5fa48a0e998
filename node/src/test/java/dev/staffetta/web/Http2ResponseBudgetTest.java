package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.staffetta.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The budget has room for the responses of one connection, but not of two. */
class Http2ResponseBudgetTest {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final int STREAMS = 40;
  private static final int BODY_BYTES = 60_000;
  private static final String ZERO_WINDOW = "000006040000000000" + "000400000000";
  private static final String WINDOW_UPDATE = "0000040800%08x10000000";

  @AutoClose("terminate")
  private final ActorSystem system =
      ActorSystem.create(
          "budget",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));

  @Test
  void aConnectionBeyondTheBudgetIsClosedAndEveryEndingMakesRoom(@TempDir Path data) {
    HttpLayers layers = new HttpLayers(system, TestNode.settings(data, "").web(), 4 << 20);
    Client reader = new Client(layers, STREAMS).awaitHeaders();
    assertThat(new Client(layers, STREAMS).ended).succeedsWithin(WAIT);
    Client modest = new Client(layers, 15).awaitHeaders();
    modest.disconnect();

    reader.send(String.format(WINDOW_UPDATE, 0));
    reader.sendOnEachStream(WINDOW_UPDATE);
    Awaitility.await().atMost(WAIT).until(() -> reader.count(0, 1) == STREAMS);

    Client canceller = new Client(layers, STREAMS).awaitHeaders();
    canceller.sendOnEachStream("0000040300%08x00000008");
    canceller.send(ZERO_WINDOW);
    Awaitility.await().atMost(WAIT).until(() -> canceller.count(4, 1) == 2);

    new Client(layers, STREAMS).awaitHeaders().disconnect();
    new Client(layers, STREAMS).awaitHeaders();
  }

  @Test
  void manyModestConnectionsCannotExceedTheBudgetOrLockOthersOut(@TempDir Path data) {
    HttpLayers layers = new HttpLayers(system, TestNode.settings(data, "").web(), 2 << 20);
    Client oldest = new Client(layers, 15).awaitHeaders();
    Client second = new Client(layers, 15).awaitHeaders();
    new Client(layers, 15).awaitHeaders();
    assertThat(oldest.ended.exceptionally(failure -> Done.done())).succeedsWithin(WAIT);
    assertThat(second.ended).isNotDone();
  }

  /** Sends GET requests, with a window that lets no body through. */
  private final class Client {
    private final int streams;
    private final BoundedSourceQueue<ByteString> output;
    private final List<ByteString> frames = new CopyOnWriteArrayList<>();
    private final CompletionStage<Done> ended;

    Client(HttpLayers layers, int streams) {
      this.streams = streams;
      HttpResponse response = HttpResponse.create().withEntity(new byte[BODY_BYTES]);
      var connection =
          Source.<ByteString>queue(1000)
              .via(layers.http2(request -> CompletableFuture.completedFuture(response)))
              .toMat(Sink.foreach(frames::add), Keep.both())
              .run(system);
      this.output = connection.first();
      this.ended = connection.second();
      output.offer(ByteString.fromString("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      send(ZERO_WINDOW);
      sendOnEachStream("0000060105%08x828684010161");
    }

    Client awaitHeaders() {
      Awaitility.await().atMost(WAIT).until(() -> count(1, 4) == streams);
      return this;
    }

    /** Counts the received frames of a type and with these flags (RFC 9113 6). */
    long count(int type, int flags) {
      return frames.stream()
          .filter(frame -> frame.apply(3) == type && frame.apply(4) == flags)
          .count();
    }

    void sendOnEachStream(String frame) {
      IntStream.range(0, streams).forEach(n -> send(String.format(frame, 2 * n + 1)));
    }

    void send(String hex) {
      output.offer(ByteString.fromArray(HexFormat.of().parseHex(hex)));
    }

    void disconnect() {
      output.fail(new StreamTcpException("reset"));
      assertThat(ended.exceptionally(failure -> Done.done())).succeedsWithin(WAIT);
    }
  }
}
