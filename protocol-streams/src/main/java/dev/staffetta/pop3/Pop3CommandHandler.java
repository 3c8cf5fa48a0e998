package dev.staffetta.pop3;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Message;
import dev.staffetta.model.Refusal;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/** Executes POP3 commands (RFC 1939 4 to 7). */
final class Pop3CommandHandler implements Pop3Command.Visitor {
  private final Pop3StepBuilder turn;

  private Pop3CommandHandler(Pop3StepBuilder turn) {
    this.turn = turn;
  }

  /** A command came. */
  static void begin(Pop3StepBuilder turn, ByteString line) {
    Pop3Command command = Pop3CommandParser.parse(line);
    boolean isLoggedIn = turn.state().maildrop().isPresent();
    if (command instanceof Pop3Command.Authorization && isLoggedIn) {
      turn.bad("already logged in");
    } else if (command instanceof Pop3Command.Transaction && !isLoggedIn) {
      turn.bad("log in first");
    } else {
      command.accept(new Pop3CommandHandler(turn));
    }
  }

  @Override
  public void capa(Pop3Command.Capa capa) {
    turn.emit(Pop3Capabilities.of(turn.client()));
  }

  @Override
  public void user(Pop3Command.User user) {
    Pop3LoginHandler.user(turn, user);
  }

  @Override
  public void pass(Pop3Command.Pass pass) {
    Pop3LoginHandler.pass(turn, pass);
  }

  @Override
  public void auth(Pop3Command.Auth auth) {
    Pop3LoginHandler.auth(turn, auth);
  }

  /** RFC 2595 4: afterwards all is as at the greeting, and nothing is known of the client. */
  @Override
  public void stls(Pop3Command.Stls stls) {
    if (turn.client().tls()) {
      turn.bad("TLS is already active");
    } else if (!turn.client().canStartTls()) {
      turn.bad("TLS is not available");
    } else {
      turn.ok("begin TLS");
      turn.emit(new Pop3Reply.StartTls());
      turn.reset(turn.client().withTls());
    }
  }

  @Override
  public void stat(Pop3Command.Stat stat) {
    turn.ok(turn.maildrop().count() + " " + turn.maildrop().unmarkedOctets());
  }

  @Override
  public void list(Pop3Command.ListSizes list) {
    if (list.number().isEmpty()) {
      turn.emit(new Pop3Reply.ScanListings(turn.maildrop()));
    } else {
      int number = list.number().getAsInt();
      withMessage(number, message -> turn.ok(number + " " + message.size()));
    }
  }

  @Override
  public void uidl(Pop3Command.Uidl uidl) {
    if (uidl.number().isEmpty()) {
      turn.emit(new Pop3Reply.UniqueIdListings(turn.maildrop()));
    } else {
      int number = uidl.number().getAsInt();
      withMessage(number, message -> turn.ok(number + " " + turn.maildrop().uniqueId(number)));
    }
  }

  @Override
  public void retr(Pop3Command.Retr retr) {
    withMessage(retr.number(), message -> RetrHandler.begin(turn, retr.number()));
  }

  @Override
  public void top(Pop3Command.Top top) {
    AccountId account = turn.maildrop().login().account();
    withMessage(
        top.number(),
        message ->
            turn.emit(new Pop3Reply.Content(account, message, OptionalInt.of(top.bodyLines()))));
  }

  @Override
  public void dele(Pop3Command.Dele dele) {
    withMessage(
        dele.number(),
        message -> {
          turn.state(turn.state().with(turn.maildrop().mark(dele.number())));
          turn.ok("message " + dele.number() + " deleted");
        });
  }

  private void withMessage(int number, Consumer<Message> then) {
    Maildrop maildrop = turn.maildrop();
    maildrop
        .find(number)
        .ifPresentOrElse(
            then,
            () ->
                turn.err(
                    maildrop.exists(number)
                        ? "message " + number + " is deleted"
                        : "no such message, there are " + maildrop.messages().size()));
  }

  @Override
  public void rset(Pop3Command.Rset rset) {
    Maildrop unmarked = turn.maildrop().unmark();
    turn.state(turn.state().with(unmarked));
    turn.ok("maildrop has " + unmarked.summary());
  }

  @Override
  public void noop(Pop3Command.Noop noop) {
    turn.ok("done");
  }

  /** RFC 1939 6: only now are messages removed; the answer waits until they are. */
  @Override
  public void quit(Pop3Command.Quit quit) {
    if (turn.state().maildrop().isEmpty()) {
      goodbye(turn);
      return;
    }
    turn.expect(Pop3InputHandler.NOTHING);
    turn.ask(
        new Pop3Effect.Update(turn.maildrop()),
        (t, done) -> goodbye(t),
        (t, refusal) -> notRemoved(t, refusal));
  }

  private static void goodbye(Pop3StepBuilder turn) {
    turn.ok("goodbye");
    turn.close();
  }

  /** RFC 1939 6: the client must learn that messages it deleted may come again. */
  private static void notRemoved(Pop3StepBuilder turn, Refusal refusal) {
    turn.end(
        Pop3ResponseCode.of(refusal).or(() -> Optional.of(Pop3ResponseCode.SYS_TEMP)),
        "some deleted messages were not removed: " + refusal.getMessage());
  }

  @Override
  public void malformed(Pop3Command.Malformed malformed) {
    turn.bad(malformed.text());
  }
}
