package dev.staffetta.managesieve;

import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import dev.staffetta.wire.SessionOutput;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Executes ManageSieve commands (RFC 5804 2). */
final class ManageSieveCommandHandler implements ManageSieveCommand.Visitor {
  private final ManageSieveStepBuilder turn;

  private ManageSieveCommandHandler(ManageSieveStepBuilder turn) {
    this.turn = turn;
  }

  /** A command came. */
  static void begin(ManageSieveStepBuilder turn, ByteString bytes) {
    ManageSieveCommand command = ManageSieveCommandParser.parse(bytes);
    boolean isLoggedIn = turn.state().login().isPresent();
    if (command instanceof ManageSieveCommand.NotAuthenticated && isLoggedIn) {
      turn.bad("already logged in");
    } else if (command instanceof ManageSieveCommand.Authenticated && !isLoggedIn) {
      turn.bad("log in first");
    } else {
      command.accept(new ManageSieveCommandHandler(turn));
    }
  }

  @Override
  public void authenticate(ManageSieveCommand.Authenticate command) {
    ManageSieveLoginHandler.authenticate(turn, command);
  }

  /** RFC 5804 2.2: under TLS the client is told anew what the server can do. */
  @Override
  public void startTls(ManageSieveCommand.StartTls command) {
    if (!turn.state().canStartTls()) {
      turn.bad(turn.state().tls() ? "TLS is already active" : "TLS is not available");
      return;
    }
    turn.ok("begin TLS");
    turn.emit(new SessionOutput.StartTls());
    turn.state(turn.state().withTls());
    ManageSieveCapabilities.send(turn, "TLS is active");
  }

  @Override
  public void logout(ManageSieveCommand.Logout command) {
    turn.ok("goodbye");
    turn.close();
  }

  @Override
  public void capability(ManageSieveCommand.Capability command) {
    ManageSieveCapabilities.send(turn, "completed");
  }

  @Override
  public void haveSpace(ManageSieveCommand.HaveSpace command) {
    change(
        scripts -> {
          scripts.requireSpace(command.name(), command.octets());
          return scripts;
        },
        "enough space");
  }

  @Override
  public void putScript(ManageSieveCommand.PutScript command) {
    boolean maySend = maySend();
    read(command.text())
        .ifPresent(
            script ->
                turn.ask(
                    new ManageSieveEffect.ChangeScripts(
                        turn.account(),
                        scripts ->
                            permitted(
                                scripts.put(command.name(), command.text()),
                                command.name(),
                                maySend)),
                    (t, scripts) -> t.sendBytes(kept(script, "script stored")),
                    ManageSieveStepBuilder::no));
  }

  private boolean maySend() {
    return turn.state().login().orElseThrow().maySend();
  }

  /** A login that may not send mail may not store or activate a script that does. */
  private static SieveScripts permitted(SieveScripts scripts, String name, boolean maySend) {
    if (!maySend && scripts.find(name).filter(ManageSieveCommandHandler::sendsMail).isPresent()) {
      throw new Refusal(
          Refusal.Code.NOPERM,
          "redirect and vacation require an app password that also allows SMTP");
    }
    return scripts;
  }

  private static boolean sendsMail(SieveScript script) {
    try {
      return CompiledSieveScript.compile(script.text()).sendsMail();
    } catch (InvalidScriptException e) {
      // It is never run.
      return false;
    }
  }

  @Override
  public void listScripts(ManageSieveCommand.ListScripts command) {
    turn.ask(
        new ManageSieveEffect.ReadScripts(turn.account()),
        (t, scripts) -> {
          StringBuilder lines = new StringBuilder();
          for (SieveScript script : scripts.all()) {
            lines
                .append(ManageSieveReplies.string(script.name()))
                .append(script.isActive() ? " ACTIVE\r\n" : "\r\n");
          }
          t.sendBytes(ByteString.fromString(lines.toString()));
          t.ok("completed");
        },
        ManageSieveStepBuilder::no);
  }

  @Override
  public void setActive(ManageSieveCommand.SetActive command) {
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
  public void getScript(ManageSieveCommand.GetScript command) {
    turn.ask(
        new ManageSieveEffect.ReadScripts(turn.account()),
        (t, scripts) ->
            scripts
                .find(command.name())
                .ifPresentOrElse(
                    script -> {
                      t.sendBytes(ManageSieveReplies.literal(script.text()));
                      t.ok("completed");
                    },
                    () ->
                        t.no(
                            Optional.of(ManageSieveReplies.Code.NONEXISTENT),
                            "no such script: '" + command.name() + "'")),
        ManageSieveStepBuilder::no);
  }

  @Override
  public void deleteScript(ManageSieveCommand.DeleteScript command) {
    change(scripts -> scripts.delete(command.name()), "script deleted");
  }

  @Override
  public void renameScript(ManageSieveCommand.RenameScript command) {
    change(scripts -> scripts.rename(command.name(), command.newName()), "script renamed");
  }

  @Override
  public void checkScript(ManageSieveCommand.CheckScript command) {
    read(command.text()).ifPresent(script -> turn.sendBytes(kept(script, "the script is valid")));
  }

  /** Says what is odd about a script, if something is. */
  private static ByteString kept(CompiledSieveScript script, String text) {
    return script.warnings().isEmpty()
        ? ManageSieveReplies.ok(text)
        : ManageSieveReplies.warnings(String.join("\r\n", script.warnings()));
  }

  /** A script as it would run; if it cannot, says what is wrong with it, and where. */
  private Optional<CompiledSieveScript> read(String text) {
    if (text.isEmpty()) {
      turn.no(Optional.empty(), "a script cannot be empty");
      return Optional.empty();
    }
    try {
      return Optional.of(CompiledSieveScript.compile(text));
    } catch (InvalidScriptException e) {
      turn.no(Optional.empty(), e.messageWithPosition());
      return Optional.empty();
    }
  }

  private void change(UnaryOperator<SieveScripts> change, String done) {
    turn.ask(
        new ManageSieveEffect.ChangeScripts(turn.account(), change),
        (t, scripts) -> t.ok(done),
        ManageSieveStepBuilder::no);
  }

  @Override
  public void noop(ManageSieveCommand.Noop command) {
    turn.sendBytes(
        command
            .tag()
            .map(ManageSieveReplies::tagged)
            .orElseGet(() -> ManageSieveReplies.ok("done")));
  }

  @Override
  public void unauthenticate(ManageSieveCommand.Unauthenticate command) {
    if (!turn.settings().offersUnauthenticate()) {
      turn.bad("UNAUTHENTICATE is not available");
      return;
    }
    turn.state().login().ifPresent(login -> turn.start(login.endEffect()));
    turn.state(turn.state().loggedOut(turn.now()));
    turn.limitCommands();
    turn.ok("logged out");
  }

  @Override
  public void malformed(ManageSieveCommand.Malformed command) {
    turn.bad(command.text());
  }
}
