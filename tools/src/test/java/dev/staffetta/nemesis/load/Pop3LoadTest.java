package dev.staffetta.nemesis.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;

import dev.staffetta.process.ServerPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class Pop3LoadTest {
  /** Makes the shortest pause over half an hour long. */
  private static final int SLOWDOWN = 10_000;

  @Test
  void theOutageThatARoamingClientMeasuresDoesNotIncludeTheLongPausesOfALightLoad()
      throws Exception {
    CountDownLatch over = new CountDownLatch(1);
    RoundContext round =
        new RoundContext(
            List.of("alice@example.com"),
            "secret",
            new HistoryRecorder(),
            new FaultTimeline(),
            over,
            over,
            SLOWDOWN);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(20_000);
      NodeAddress node =
          new NodeAddress("node", new ServerPorts(0, 0, server.getLocalPort(), 0, 0, 0));
      Pop3Load client = new Pop3Load("pop3", List.of(node, node), round, 1);
      new Thread(new FutureTask<>(client)).start();

      serve(server, "+OK", "+OK", "-ERR [SYS/TEMP] try again");
      serve(server, "+OK", "+OK", "+OK", "+OK", ".", "+OK");

      await("the end of the outage").until(() -> !client.longestFailure().isZero());
    } finally {
      over.countDown();
    }
  }

  private static void serve(ServerSocket server, String... replies) throws IOException {
    try (Socket socket = server.accept()) {
      socket.getOutputStream().write((String.join("\r\n", replies) + "\r\n").getBytes(US_ASCII));
      socket.getInputStream().readAllBytes();
    }
  }
}
