package dev.staffetta.pop3;

import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/** RETR (RFC 1939 5): small messages from memory, large ones as streams. */
final class Retrieving {

  private Retrieving() {}

  /** Of a message that is there. */
  static void begin(Turn turn, int number) {
    Maildrop maildrop = turn.maildrop();
    ReadAhead ahead = maildrop.ahead();
    int wanted = ahead.content(number).isPresent() ? 0 : ahead.wanted(maildrop, number);
    if (wanted == 0) {
      send(turn, number, ahead);
      return;
    }
    List<Contents.SmallStretch> messages =
        IntStream.range(number, number + wanted)
            .mapToObj(maildrop.messages()::get)
            .map(message -> new Contents.SmallStretch(message.content(), 0, (int) message.size()))
            .toList();
    turn.read(Reading.NOTHING);
    turn.ask(
        new Pop3Effect.ReadSmall(maildrop.login().account(), messages),
        (t, contents) -> read(t, number, new ReadAhead(number, contents)),
        (t, refusal) -> notRead(t, number, wanted, refusal));
  }

  private static void read(Turn turn, int number, ReadAhead ahead) {
    if (ahead.content(number).isPresent()) {
      send(turn, number, ahead);
    } else {
      refuse(turn, Refusal.Code.NONEXISTENT);
    }
  }

  /** Another one of them may be to blame: then this is tried by itself. */
  private static void notRead(Turn turn, int number, int wanted, Refusal refusal) {
    if (wanted > 1) {
      turn.state(turn.state().with(turn.maildrop().with(ReadAhead.NONE)));
      begin(turn, number);
    } else {
      refuse(turn, refusal.code());
    }
  }

  private static void refuse(Turn turn, Refusal.Code why) {
    turn.read(Reading.COMMAND);
    turn.say(Pop3Reply.Err.unreadable(why));
  }

  private static void send(Turn turn, int number, ReadAhead ahead) {
    Maildrop maildrop = turn.maildrop();
    Message message = maildrop.messages().get(number);
    Optional<ByteString> content = ahead.content(number);
    turn.state(turn.state().with(maildrop.with(ahead.behind(number))));
    turn.say(
        content.isPresent()
            ? new Pop3Reply.SmallContent(content.get())
            : new Pop3Reply.Content(maildrop.login().account(), message, OptionalInt.empty()));
  }
}
