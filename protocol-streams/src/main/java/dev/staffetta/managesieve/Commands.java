package dev.staffetta.managesieve;

import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.SieveScript;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.ScriptError;
import dev.staffetta.wire.Outgoing;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Executes ManageSieve commands (RFC 5804 2). */
final class Commands implements Command.Visitor {
  private final Turn turn;

  private Commands(Turn turn) {
    this.turn = turn;
  }

  /** A command came. */
  static void begin(Turn turn, ByteString bytes) {
    Command command = CommandGrammar.parse(bytes);
    boolean isLoggedIn = turn.state().login().isPresent();
    if (command instanceof Command.NotAuthenticated && isLoggedIn) {
      turn.bad("you are logged in already");
    } else if (command instanceof Command.Authenticated && !isLoggedIn) {
      turn.bad("log in first");
    } else {
      command.accept(new Commands(turn));
    }
  }

  @Override
  public void authenticate(Command.Authenticate command) {
    LoggingIn.authenticate(turn, command);
  }

  /** RFC 5804 2.2: under TLS the client is told anew what the server can do. */
  @Override
  public void startTls(Command.StartTls command) {
    if (!turn.state().canStartTls()) {
      turn.bad(turn.state().tls() ? "TLS is on already" : "no TLS here");
      return;
    }
    turn.ok("begin TLS");
    turn.say(new Outgoing.StartTls());
    turn.state(turn.state().withTls());
    Capabilities.say(turn, "TLS is on");
  }

  @Override
  public void logout(Command.Logout command) {
    turn.ok("goodbye");
    turn.close();
  }

  @Override
  public void capability(Command.Capability command) {
    Capabilities.say(turn, "that is all");
  }

  @Override
  public void haveSpace(Command.HaveSpace command) {
    change(
        scripts -> {
          scripts.requireRoom(command.name(), command.octets());
          return scripts;
        },
        "there is room");
  }

  @Override
  public void putScript(Command.PutScript command) {
    boolean maySend = maySend();
    read(command.text())
        .ifPresent(
            script ->
                turn.ask(
                    new Effect.ChangeScripts(
                        turn.account(),
                        scripts ->
                            permitted(
                                scripts.put(command.name(), command.text()),
                                command.name(),
                                maySend)),
                    (t, scripts) -> t.say(kept(script, "the script is kept")),
                    Turn::no));
  }

  private boolean maySend() {
    return turn.state().login().orElseThrow().maySend();
  }

  /** A login that may not send mail may not store or activate a script that does. */
  private static SieveScripts permitted(SieveScripts scripts, String name, boolean maySend) {
    if (!maySend && scripts.find(name).filter(Commands::sendsMail).isPresent()) {
      throw new Refusal(
          Refusal.Code.NOPERM, "redirect and vacation need an app password that opens SMTP too");
    }
    return scripts;
  }

  private static boolean sendsMail(SieveScript script) {
    try {
      return Script.read(script.text()).sendsMail();
    } catch (ScriptError e) {
      // It is never run.
      return false;
    }
  }

  @Override
  public void listScripts(Command.ListScripts command) {
    turn.ask(
        new Effect.ReadScripts(turn.account()),
        (t, scripts) -> {
          StringBuilder lines = new StringBuilder();
          for (SieveScript script : scripts.all()) {
            lines
                .append(Reply.string(script.name()))
                .append(script.isActive() ? " ACTIVE\r\n" : "\r\n");
          }
          t.say(ByteString.fromString(lines.toString()));
          t.ok("that is all");
        },
        Turn::no);
  }

  @Override
  public void setActive(Command.SetActive command) {
    if (command.name().isEmpty()) {
      change(SieveScripts::deactivate, "no script is active");
    } else {
      boolean maySend = maySend();
      change(
          scripts -> permitted(scripts.activate(command.name()), command.name(), maySend),
          "the script is active");
    }
  }

  @Override
  public void getScript(Command.GetScript command) {
    turn.ask(
        new Effect.ReadScripts(turn.account()),
        (t, scripts) ->
            scripts
                .find(command.name())
                .ifPresentOrElse(
                    script -> {
                      t.say(Reply.literal(script.text()));
                      t.ok("that is all");
                    },
                    () ->
                        t.no(
                            Optional.of(Reply.Code.NONEXISTENT),
                            "there is no script '" + command.name() + "'")),
        Turn::no);
  }

  @Override
  public void deleteScript(Command.DeleteScript command) {
    change(scripts -> scripts.delete(command.name()), "the script is gone");
  }

  @Override
  public void renameScript(Command.RenameScript command) {
    change(
        scripts -> scripts.rename(command.name(), command.newName()), "the script has a new name");
  }

  @Override
  public void checkScript(Command.CheckScript command) {
    read(command.text()).ifPresent(script -> turn.say(kept(script, "the script can be run")));
  }

  /** Says what is odd about a script, if something is. */
  private static ByteString kept(Script script, String text) {
    return script.warnings().isEmpty()
        ? Reply.ok(text)
        : Reply.warnings(String.join("\r\n", script.warnings()));
  }

  /** A script as it would run; if it cannot, says what is wrong with it, and where. */
  private Optional<Script> read(String text) {
    if (text.isEmpty()) {
      turn.no(Optional.empty(), "a script cannot be empty");
      return Optional.empty();
    }
    try {
      return Optional.of(Script.read(text));
    } catch (ScriptError e) {
      turn.no(Optional.empty(), e.inPlace());
      return Optional.empty();
    }
  }

  private void change(UnaryOperator<SieveScripts> change, String done) {
    turn.ask(
        new Effect.ChangeScripts(turn.account(), change), (t, scripts) -> t.ok(done), Turn::no);
  }

  @Override
  public void noop(Command.Noop command) {
    turn.say(command.tag().map(Reply::tagged).orElseGet(() -> Reply.ok("done")));
  }

  @Override
  public void unauthenticate(Command.Unauthenticate command) {
    if (!turn.settings().offersUnauthenticate()) {
      turn.bad("UNAUTHENTICATE is not offered here");
      return;
    }
    turn.state().login().ifPresent(login -> turn.start(login.ended()));
    turn.state(turn.state().loggedOut(turn.now()));
    turn.limitCommands();
    turn.ok("you are logged out");
  }

  @Override
  public void malformed(Command.Malformed command) {
    turn.bad(command.text());
  }
}
