package dev.staffetta.admin.account;

import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.Role;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.ports.SieveScriptStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Admin API routes for accounts' Sieve scripts. */
public final class SieveScriptRoutes {
  private final SieveScriptStore scripts;

  public SieveScriptRoutes(SieveScriptStore scripts) {
    this.scripts = scripts;
  }

  public List<Endpoint> endpoints() {
    String script = "/v1/accounts/{account}/rules/{name}";
    String active = "/v1/accounts/{account}/active-rules";
    return List.of(
        Endpoint.get(
                "/v1/accounts/{account}/rules", "listScripts", "List an account's Sieve scripts")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .returnsList(ScriptSummary.class, request -> list(request.account())),
        Endpoint.get(script, "getScript", "Show a Sieve script")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .returns(ScriptDetails.class, request -> show(request.account(), request.path("name"))),
        Endpoint.put(script, "putScript", "Create or replace a Sieve script")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .body(ScriptBody.class)
            .returnsNothing(this::put),
        Endpoint.delete(script, "removeScript", "Remove a Sieve script")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .returnsNothing(
                request -> change(request.account(), all -> all.delete(request.path("name")))),
        Endpoint.put(active, "activateScript", "Activate a Sieve script")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .body(ActiveBody.class, "name")
            .returnsNothing(this::activate),
        Endpoint.delete(active, "deactivateScript", "Deactivate the active Sieve script")
            .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
            .returnsNothing(request -> change(request.account(), SieveScripts::deactivate)));
  }

  private CompletionStage<Void> put(AdminRequest request) {
    String text = request.body(ScriptBody.class).required();
    return change(request.account(), all -> all.put(request.path("name"), text));
  }

  private CompletionStage<Void> activate(AdminRequest request) {
    String name = request.body(ActiveBody.class).required();
    return change(request.account(), all -> all.activate(name));
  }

  private CompletionStage<List<ScriptSummary>> list(AccountId account) {
    return scripts
        .all(account)
        .thenApply(all -> all.all().stream().map(ScriptSummary::of).toList());
  }

  private CompletionStage<ScriptDetails> show(AccountId account, String name) {
    return scripts
        .all(account)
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

  private CompletionStage<Void> change(AccountId account, UnaryOperator<SieveScripts> change) {
    return scripts.change(account, change).thenAccept(all -> {});
  }

  /** The request body that stores a script. */
  record ScriptBody(Optional<String> text) {
    String required() {
      return text.orElseThrow(() -> new IllegalArgumentException("'text' is missing"));
    }
  }

  /** The request body that activates a script. */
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
