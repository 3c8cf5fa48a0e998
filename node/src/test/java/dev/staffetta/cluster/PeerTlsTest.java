package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.SettingsLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerTlsTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void actorsRefuseAnotherNodeAtAStaleAddress() throws Exception {
    PeerTls a = node("a.example", "a.example");
    PeerTls b = node("b.example", "b.example");
    assertThat(echo(a, "b.example", b)).succeedsWithin(TIMEOUT);
    assertThat(echo(a, "c.example", b))
        .failsWithin(TIMEOUT)
        .withThrowableOfType(ExecutionException.class);
  }

  @Test
  void everyKindOfHostIsAccepted() throws Exception {
    for (String host : List.of("Mail-1", "mail_1", "b.example.", "192.0.2.1", "::1")) {
      PeerTls node = node(host, "192.0.2.2");
      assertThat(echo(node, ClusterMembers.host(host), node)).as(host).succeedsWithin(TIMEOUT);
    }
  }

  private PeerTls node(String actorsHost, String raftHost) throws Exception {
    String settings =
        """
        staffetta.node.data-directory = "%s"
        staffetta.cluster.actors.host = "%s"
        staffetta.store.raft.host = "%s"
        """;
    return PeerTls.of(SettingsLoader.parse(settings.formatted(directory, actorsHost, raftHost)))
        .orElseThrow();
  }

  /** Connects over loopback, as if the name pointed there. */
  private static CompletionStage<ByteString> echo(PeerTls client, String name, PeerTls server) {
    Tcp tcp = Tcp.get(KIT.system());
    return tcp.bindWithTls("127.0.0.1", 0, () -> server.createServerSSLEngine("127.0.0.1", 0))
        .to(Sink.foreach(connection -> connection.handleWith(Flow.create(), KIT.system())))
        .run(KIT.system())
        .thenCompose(
            bound ->
                Source.single(ByteString.fromString("hello"))
                    .concat(Source.never())
                    .via(
                        tcp.outgoingConnectionWithTls(
                            bound.localAddress(),
                            () ->
                                client.createClientSSLEngine(name, bound.localAddress().getPort())))
                    .runWith(Sink.head(), KIT.system()));
  }
}
