package dev.staffetta.pop3;

import dev.staffetta.model.Message;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.ContentStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/** RETR (RFC 1939 5): small messages from memory, large ones as streams. */
final class RetrHandler {

  private RetrHandler() {}

  /** Of a message that is there. */
  static void begin(Pop3StepBuilder turn, int number) {
    Maildrop maildrop = turn.maildrop();
    Pop3ReadAheadCache ahead = maildrop.ahead();
    int wanted = ahead.content(number).isPresent() ? 0 : ahead.prefetchCount(maildrop, number);
    if (wanted == 0) {
      send(turn, number, ahead);
      return;
    }
    List<ContentStore.SmallRange> messages =
        IntStream.range(number, number + wanted)
            .mapToObj(maildrop.messages()::get)
            .map(message -> new ContentStore.SmallRange(message.content(), 0, (int) message.size()))
            .toList();
    turn.expect(Pop3InputHandler.NOTHING);
    turn.ask(
        new Pop3Effect.ReadSmall(maildrop.login().account(), messages),
        (t, contents) -> read(t, number, new Pop3ReadAheadCache(number, contents)),
        (t, refusal) -> notRead(t, number, wanted, refusal));
  }

  private static void read(Pop3StepBuilder turn, int number, Pop3ReadAheadCache ahead) {
    if (ahead.content(number).isPresent()) {
      send(turn, number, ahead);
    } else {
      refuse(turn, Refusal.Code.NONEXISTENT);
    }
  }

  /** Another one of them may be to blame: then this is tried by itself. */
  private static void notRead(Pop3StepBuilder turn, int number, int wanted, Refusal refusal) {
    if (wanted > 1) {
      turn.state(turn.state().with(turn.maildrop().with(Pop3ReadAheadCache.NONE)));
      begin(turn, number);
    } else {
      refuse(turn, refusal.code());
    }
  }

  private static void refuse(Pop3StepBuilder turn, Refusal.Code why) {
    turn.expect(Pop3InputHandler.COMMAND);
    turn.emit(Pop3Reply.Err.unreadable(why));
  }

  private static void send(Pop3StepBuilder turn, int number, Pop3ReadAheadCache ahead) {
    Maildrop maildrop = turn.maildrop();
    Message message = maildrop.messages().get(number);
    Optional<ByteString> content = ahead.content(number);
    turn.state(turn.state().with(maildrop.with(ahead.evictThrough(number))));
    turn.emit(
        content.isPresent()
            ? new Pop3Reply.SmallContent(content.get())
            : new Pop3Reply.Content(maildrop.login().account(), message, OptionalInt.empty()));
  }
}
