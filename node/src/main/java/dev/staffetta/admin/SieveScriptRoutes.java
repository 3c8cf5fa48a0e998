package dev.staffetta.admin;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.SieveScriptStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.server.Route;

/** Admin API routes for accounts' Sieve scripts. */
final class SieveScriptRoutes extends AdminDirectives {
  private final Directory directory;
  private final SieveScriptStore scripts;

  SieveScriptRoutes(Directory directory, SieveScriptStore scripts) {
    this.directory = directory;
    this.scripts = scripts;
  }

  Route route() {
    return pathPrefix(
        "accounts",
        () ->
            pathPrefix(
                account ->
                    concat(
                        pathPrefix("rules", () -> rules(account)),
                        path("active-rules", () -> active(account)))));
  }

  private Route rules(String account) {
    return concat(
        pathEnd(() -> get(() -> respond(() -> list(account)))),
        path(
            name ->
                concat(
                    get(() -> respond(() -> show(account, name))),
                    put(
                        () ->
                            body(
                                ScriptBody.class,
                                body -> change(account, all -> all.put(name, body.required())))),
                    delete(() -> change(() -> change(account, all -> all.delete(name)))))));
  }

  private Route active(String account) {
    return concat(
        put(
            () ->
                body(
                    ActiveBody.class,
                    body -> change(account, all -> all.activate(body.required())))),
        delete(() -> change(() -> change(account, SieveScripts::deactivate))));
  }

  private CompletionStage<List<ScriptSummary>> list(String account) {
    return existing(account)
        .thenCompose(scripts::all)
        .thenApply(all -> all.all().stream().map(ScriptSummary::of).toList());
  }

  private CompletionStage<ScriptDetails> show(String account, String name) {
    return existing(account)
        .thenCompose(scripts::all)
        .thenApply(
            all ->
                all.find(name)
                    .map(
                        script ->
                            new ScriptDetails(script.name(), script.isActive(), script.text()))
                    .orElseThrow(
                        () ->
                            new Refusal(
                                Refusal.Code.NONEXISTENT,
                                account + " has no script '" + name + "'")));
  }

  private CompletionStage<Void> change(String account, UnaryOperator<SieveScripts> change) {
    return existing(account)
        .thenCompose(there -> scripts.change(there, change))
        .thenAccept(all -> {});
  }

  /** Rules are kept beside an account, without asking it; that it is there its quota tells. */
  private CompletionStage<AccountId> existing(String written) {
    AccountId account = AddressValidator.account(written);
    return directory.quota(account).thenApply(quota -> account);
  }

  /** A request's body that keeps a script. */
  record ScriptBody(Optional<String> text) {
    String required() {
      return text.orElseThrow(() -> new IllegalArgumentException("'text' is missing"));
    }
  }

  /** A request's body that has a script sort mail. */
  record ActiveBody(Optional<String> name) {
    String required() {
      return name.orElseThrow(() -> new IllegalArgumentException("'name' is missing"));
    }
  }

  /**
   * A script as the API lists it.
   *
   * @param size in octets
   */
  record ScriptSummary(String name, boolean active, int size) {
    static ScriptSummary of(SieveScript script) {
      return new ScriptSummary(script.name(), script.isActive(), script.size());
    }
  }

  /** A script as the API shows it. */
  record ScriptDetails(String name, boolean active, String text) {}
}
