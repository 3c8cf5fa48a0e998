package dev.staffetta.pop3;

import dev.staffetta.config.Pop3Settings;
import dev.staffetta.pop3.Pop3State.Client;
import dev.staffetta.wire.StepBuilder;
import java.time.Instant;
import java.util.Optional;

/** Collects the new state, replies and effects of a POP3 session while it handles one input. */
final class Pop3StepBuilder
    extends StepBuilder<Pop3StepBuilder, Pop3State, Pop3Reply, Pop3Environment> {
  private final Pop3Settings settings;

  Pop3StepBuilder(Pop3State state, Pop3Settings settings, Instant now) {
    super(state, now);
    this.settings = settings;
  }

  Pop3Settings settings() {
    return settings;
  }

  Client client() {
    return state().client();
  }

  /** The maildrop of the client that has logged in. */
  Maildrop maildrop() {
    return state().maildrop().orElseThrow();
  }

  /** What the client's next line is. */
  void expect(Pop3InputHandler next) {
    state(state().with(next));
  }

  /** The session is as at the greeting, with what is known of the client. */
  void reset(Client client) {
    state(Pop3State.of(client));
  }

  void ok(String text) {
    emit(new Pop3Reply.Ok(text));
  }

  void err(String text) {
    err(Optional.empty(), text);
  }

  void err(Optional<Pop3ResponseCode> code, String text) {
    emit(new Pop3Reply.Err(code, text));
  }

  /** Answers what is no command here; whoever sends too many of them is sent away. */
  void bad(String text) {
    state(state().with(client().withError()));
    if (client().errors() >= settings.maxErrors()) {
      end(Optional.empty(), text + "; too many errors");
    } else {
      err(text);
    }
  }

  /** Says no and closes. */
  void end(Optional<Pop3ResponseCode> code, String text) {
    err(code, text);
    close();
  }

  /** Nothing more is said or heard. */
  void close() {
    emit(new Pop3Reply.Close());
    expect(Pop3InputHandler.OVER);
  }

  /** Ends what the client did not end: a POP3 server speaks only when it is asked. */
  void closeFromServer(String textIfAsked) {
    if (state().reading() == Pop3InputHandler.NOTHING) {
      end(Optional.of(Pop3ResponseCode.SYS_TEMP), textIfAsked);
    } else {
      close();
    }
  }
}
