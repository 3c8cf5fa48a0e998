package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProcessExitProbeTest {
  private static final String HERE = "127.0.0.1";

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @Test
  void refusedConnectionMeansThatTheProcessHasExited() throws IOException {
    int port;
    try (ServerSocket node = listen()) {
      port = node.getLocalPort();
      assertThat(ProcessExitProbe.hasExited(HERE, port)).isFalse();
    }
    assertThat(ProcessExitProbe.hasExited(HERE, port)).isTrue();
  }

  @Test
  void probeIsRepeatedIfTheConnectionIsAcceptedAndClosed() throws IOException {
    ServerSocket ending = listen();
    CompletableFuture<Void> ended =
        CompletableFuture.runAsync(
            () -> {
              try (Socket last = ending.accept()) {
                ending.close();
              } catch (IOException e) {
                throw new IllegalStateException(e);
              }
            });
    assertThat(ProcessExitProbe.hasExited(HERE, ending.getLocalPort())).isTrue();
    ended.join();
  }

  @Test
  void unresolvableHostDoesNotCountAsExited() {
    assertThat(ProcessExitProbe.hasExited("no-such-host.invalid", 1)).isFalse();
  }
}
