package dev.staffetta.smtp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.RelayClientSettings;
import dev.staffetta.wire.Asked;
import dev.staffetta.wire.SessionInput;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Runs the SMTP client's pure session against a fixed stream of replies. */
public final class ScriptedServer {
  private static final RelayClientSettings SETTINGS = ClientFixture.settings("");
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 25);
  private static final int MESSAGES = 2;

  private final ClientSession session;
  private final ReplyFramer framer = new ReplyFramer(4096, 200);
  private final Deque<SessionInput<Turn>> inputs = new ArrayDeque<>();
  private ClientState state = ClientState.opening(false);
  private boolean isOpen;
  private boolean isClosed;
  private int begun;
  private int finished;

  private ScriptedServer(Hop hop) {
    session = new ClientSession(new ClientRules("client.example.org", hop, SETTINGS));
  }

  /**
   * Sends two messages, and fails unless each that was begun has an outcome for every recipient.
   */
  public static void replay(List<ByteString> segments, boolean isLmtp) {
    ScriptedServer server =
        new ScriptedServer(
            isLmtp
                ? ClientFixture.lmtp(ADDRESS)
                : ClientFixture.hop(ADDRESS, HopSecurity.OPPORTUNISTIC));
    for (ByteString segment : segments) {
      if (!server.isClosed) {
        server.framer.offer(segment);
        server.settle();
      }
    }
    server.inputs.add(ClientSession.lost("gone", false));
    server.settle();
    assertThat(server.finished).as("messages finished").isEqualTo(server.begun);
  }

  private void settle() {
    while (true) {
      if (inputs.isEmpty() && !isClosed) {
        framer.poll().map(ClientSession::heard).ifPresent(inputs::add);
      }
      if (inputs.isEmpty()) {
        return;
      }
      var step = session.on(state, inputs.poll(), Instant.EPOCH);
      state = step.state();
      isClosed |= step.replies().contains(new ClientOutput.Close());
      if (step.replies().contains(new ClientOutput.StartTls())) {
        framer.reset();
      }
      step.effects().forEach(this::run);
      if (isOpen && begun == finished && begun < MESSAGES) {
        begun++;
        inputs.add(ClientSession.send(ClientFixture.mail("b@x.example", "c@x.example")));
      }
    }
  }

  private void run(Asked<Turn, ClientSurroundings, ?> asked) {
    if (asked.effect() instanceof ClientEffect.Opened) {
      isOpen = true;
    } else if (asked.effect() instanceof ClientEffect.Scan scan) {
      inputs.add(ClientFuzzTest.scanned(asked, scan));
    } else if (asked.effect() instanceof ClientEffect.Finished done) {
      finished++;
      assertThat(done.outcomes()).hasSize(2);
    }
  }
}
