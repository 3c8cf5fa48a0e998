package dev.staffetta.managesieve;

import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import dev.staffetta.sieve.ScriptReference;
import dev.staffetta.sieve.SieveProgram;
import dev.staffetta.wire.SessionOutput;
import java.util.List;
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

  /**
   * A login that may not send mail may not store or activate a script that does, or one that is
   * included by an active script that does.
   */
  private static SieveScripts permitted(SieveScripts scripts, String name, boolean maySend) {
    if (maySend) {
      return scripts;
    }
    boolean isPartOfSender =
        scripts
            .active()
            .map(active -> program(scripts, active.name()))
            .filter(program -> program.sendsMail() && program.contains(personal(name)))
            .isPresent();
    if (isPartOfSender || program(scripts, name).sendsMail()) {
      throw new Refusal(
          Refusal.Code.NOPERM,
          "redirect, vacation and notify require an app password that also allows SMTP");
    }
    return scripts;
  }

  /** A script with the personal scripts that it includes. */
  private static SieveProgram program(SieveScripts scripts, String name) {
    SieveProgram.Library library =
        wanted -> {
          Optional<SieveScript> script =
              scripts.find(wanted.name()).filter(found -> wanted.equals(personal(found.name())));
          return script.isPresent()
              ? Optional.of(CompiledSieveScript.compile(script.get().text()))
              : Optional.empty();
        };
    try {
      return new SieveProgram(
          library
              .find(personal(name))
              .map(script -> new SieveProgram.NamedScript(personal(name), script))
              .stream()
              .toList(),
          library);
    } catch (InvalidScriptException e) {
      // It is never run.
      return new SieveProgram(List.of(), library);
    }
  }

  private static ScriptReference personal(String name) {
    return new ScriptReference(ScriptReference.Location.PERSONAL, name);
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
    boolean maySend = maySend();
    // Under its new name, the active script may include it.
    change(
        scripts -> {
          SieveScripts renamed = scripts.rename(command.name(), command.newName());
          boolean isIncluded =
              !maySend
                  && renamed
                      .active()
                      .filter(active -> !active.name().equals(command.newName()))
                      .filter(
                          active ->
                              program(renamed, active.name()).contains(personal(command.newName())))
                      .isPresent();
          return isIncluded ? permitted(renamed, command.newName(), maySend) : renamed;
        },
        "script renamed");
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
