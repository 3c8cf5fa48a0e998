package dev.staffetta.smtp.client;

import dev.staffetta.wire.Backchannel;
import dev.staffetta.wire.Framer;
import dev.staffetta.wire.Outgoing;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client side of one SMTP or LMTP connection. Its fields are modified only on the connection's
 * stage.
 */
final class ClientProtocol
    implements TurnProtocol<Turn, ClientState, Heard, ClientOutput, ClientSurroundings> {
  private static final Logger LOG = LoggerFactory.getLogger(ClientProtocol.class);

  private final ClientRules rules;
  private final ClientSession session;
  private final ClientSurroundings surroundings;
  private Optional<String> bodyFailure = Optional.empty();

  /** Whether a message is being sent: until its last bytes are on their way. */
  private boolean isInBody;

  ClientProtocol(ClientRules rules, ClientSurroundings surroundings) {
    this.rules = rules;
    this.session = new ClientSession(rules);
    this.surroundings = surroundings;
  }

  @Override
  public ClientSession machine() {
    return session;
  }

  @Override
  public Framer<Heard> framer() {
    return new ReplyFramer(
        rules.settings().maxReplyLineInOctets(), rules.settings().maxReplyLines());
  }

  @Override
  public SessionInput<Turn> frame(Heard frame) {
    return isInBody ? ClientSession.interrupted(frame) : ClientSession.heard(frame);
  }

  @Override
  public Optional<SessionInput<Turn>> endOfInput() {
    return Optional.of(end("the server closed the connection"));
  }

  private SessionInput<Turn> end(String why) {
    return surroundings
        .tlsFailure()
        .map(ClientSession::tlsFailed)
        .orElseGet(() -> ClientSession.lost(why, isInBody));
  }

  @Override
  public SessionInput<Turn> timedOut() {
    return ClientSession.timedOut();
  }

  @Override
  public SessionInput<Turn> shutdown() {
    return ClientSession.quit();
  }

  @Override
  public Duration timeout(ClientState state) {
    return state.reading().timeout(rules.settings());
  }

  @Override
  public boolean asks() {
    return true;
  }

  /** Always: the server may say at any time that it closes. */
  @Override
  public boolean readsDuringEffects(ClientState state) {
    return true;
  }

  @Override
  public Outgoing render(ClientOutput output) {
    if (output instanceof ClientOutput.Say say) {
      return new Outgoing.Bytes(ByteString.fromString(say.text()));
    } else if (output instanceof ClientOutput.Dotted dotted) {
      OutgoingMail mail = dotted.mail();
      return mail.whole()
          .<Outgoing>map(whole -> new Outgoing.Bytes(BodyBytes.dotted(whole)))
          .orElseGet(() -> streamed(BodyBytes.dotted(surroundings.read(mail), this::bodySent)));
    } else if (output instanceof ClientOutput.Counted counted) {
      OutgoingMail mail = counted.mail();
      return mail.whole()
          .<Outgoing>map(Outgoing.Bytes::new)
          .orElseGet(
              () ->
                  streamed(
                      BodyBytes.counted(surroundings.read(mail), mail.size(), this::bodySent)));
    } else if (output instanceof ClientOutput.StartTls) {
      return new Outgoing.StartTls();
    }
    return new Outgoing.Close();
  }

  private Outgoing streamed(Source<ByteString, NotUsed> bytes) {
    isInBody = true;
    // Run within the connection's own stage, so these are on its thread.
    return new Outgoing.Streamed(
        bytes.mapError(new PFBuilder<Throwable, Throwable>().matchAny(this::bodyFailed).build()));
  }

  private Throwable bodyFailed(Throwable failure) {
    bodyFailure = Optional.of(String.valueOf(failure.getMessage()));
    return failure;
  }

  /** The last of it is on its way: from here on the server may have taken the message. */
  private void bodySent() {
    isInBody = false;
  }

  /** Its owner's wishes come in by the way back. */
  @Override
  public ClientSurroundings surroundings(Backchannel<SessionInput<Turn>> back) {
    surroundings.channel().listen(back::tell);
    return surroundings;
  }

  /** What was under way gets its outcome, if it has none. */
  @Override
  public void closed(ClientState state) {
    SessionInput<Turn> input =
        bodyFailure.map(ClientSession::unreadable).orElseGet(() -> end("the connection was lost"));
    LOG.debug("connection to {} ended", rules.hop().host());
    session.on(state, input, Instant.now()).effects().forEach(asked -> asked.run(surroundings));
  }
}
