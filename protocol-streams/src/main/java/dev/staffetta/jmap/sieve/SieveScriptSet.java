package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.PatchObject;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** {@code SieveScript/set} (RFC 9661 2.4). */
final class SieveScriptSet implements JmapMethod {
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  @Override
  public String name() {
    return "SieveScript/set";
  }

  @Override
  public JmapCapability capability() {
    return SieveCapability.SIEVE;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    Optional<String> activated = arguments.optionalString("onSuccessActivateScript");
    boolean isDeactivated = arguments.bool("onSuccessDeactivateScript", false);
    SetResponse response = new SetResponse(context);
    return context
        .ports()
        .scripts()
        .all(context.account())
        .thenCompose(
            before -> {
              String state = SieveScriptObjects.state(before);
              call.checkState(state);
              CompletionStage<Void> all = DONE;
              for (Map.Entry<String, ObjectNode> each : call.create().entrySet()) {
                all =
                    all.thenCompose(d -> create(each.getKey(), each.getValue(), response, context));
              }
              for (Map.Entry<String, ObjectNode> each : call.update().entrySet()) {
                all =
                    all.thenCompose(d -> update(each.getKey(), each.getValue(), response, context));
              }
              for (String id : call.destroy()) {
                all = all.thenCompose(d -> destroy(id, response, context));
              }
              return all.thenCompose(
                      done ->
                          allSucceeded(response)
                              ? activate(activated, isDeactivated, call, response, context)
                              : DONE)
                  .thenCompose(done -> context.ports().scripts().all(context.account()))
                  .thenApply(
                      after ->
                          JmapMethodResult.of(
                              response.json(state, SieveScriptObjects.state(after))));
            });
  }

  private static boolean allSucceeded(SetResponse response) {
    ObjectNode json = response.json("", "");
    return List.of("notCreated", "notUpdated", "notDestroyed").stream()
        .allMatch(name -> json.path(name).isNull());
  }

  private static CompletionStage<Void> create(
      String creationId, ObjectNode wanted, SetResponse response, JmapCallContext context) {
    return tryChange(
        () -> {
          ObjectNode object = JmapJson.object().put("name", "").put("isActive", false);
          object.setAll(PatchObject.withoutUnchanged(object, wanted));
          check(wanted, object);
          return SieveScriptBlobReader.read(context, text(object, "blobId"))
              .thenCompose(
                  text -> {
                    requireValid(text);
                    return context
                        .ports()
                        .scripts()
                        .change(
                            context.account(),
                            all -> {
                              String name = object.path("name").asText();
                              String given = name.isEmpty() ? unusedName(all) : name;
                              requireUnused(all, given);
                              return all.put(given, text);
                            });
                  })
              .thenAccept(
                  after -> {
                    // The new script is the last in the list.
                    SieveScript script = after.all().get(after.all().size() - 1);
                    response.created(creationId, SieveScriptObjects.json(script));
                  });
        },
        error -> response.notCreated(creationId, error));
  }

  private static String unusedName(SieveScripts all) {
    int number = 1;
    while (all.find("Script " + number).isPresent()) {
      number++;
    }
    return "Script " + number;
  }

  private static void requireUnused(SieveScripts all, String name) {
    all.find(name)
        .ifPresent(
            other -> {
              throw new SetErrorException(
                  new SetError(
                      "alreadyExists",
                      "another script has this name",
                      JmapJson.object().put("existingId", other.id())));
            });
  }

  private static void requireValid(String text) {
    SieveScriptObjects.validate(text)
        .ifPresent(
            error -> {
              throw new SetErrorException(error);
            });
  }

  private static CompletionStage<Void> update(
      String id, ObjectNode patch, SetResponse response, JmapCallContext context) {
    return tryChange(
        () ->
            context
                .ports()
                .scripts()
                .all(context.account())
                .thenCompose(
                    now -> {
                      ObjectNode old = SieveScriptObjects.json(requireScript(now, id));
                      ObjectNode changes = PatchObject.withoutUnchanged(old, patch);
                      ObjectNode wanted = PatchObject.apply(old, changes);
                      check(changes, wanted);
                      if (!changes.has("blobId")) {
                        return change(context, all -> renamed(all, id, wanted));
                      }
                      return SieveScriptBlobReader.read(context, text(wanted, "blobId"))
                          .thenCompose(
                              text -> {
                                requireValid(text);
                                return change(
                                    context,
                                    all -> {
                                      SieveScripts named = renamed(all, id, wanted);
                                      return named.put(requireScript(named, id).name(), text);
                                    });
                              });
                    })
                .thenAccept(done -> response.updated(id)),
        error -> response.notUpdated(id, error));
  }

  private static SieveScript requireScript(SieveScripts all, String id) {
    return SieveScriptObjects.find(all, id).orElseThrow(SetErrorException::notFound);
  }

  private static SieveScripts renamed(SieveScripts all, String id, ObjectNode wanted) {
    String before = requireScript(all, id).name();
    String name = text(wanted, "name");
    if (!before.equals(name)) {
      requireUnused(all, name);
    }
    return all.rename(before, name);
  }

  private static CompletionStage<SieveScripts> change(
      JmapCallContext context, UnaryOperator<SieveScripts> change) {
    return context.ports().scripts().change(context.account(), change);
  }

  private static CompletionStage<Void> destroy(
      String id, SetResponse response, JmapCallContext context) {
    return tryChange(
        () ->
            change(context, all -> all.delete(requireScript(all, id).name()))
                .thenAccept(done -> response.destroyed(id)),
        error -> response.notDestroyed(id, error));
  }

  /** Rejects properties that a client may not set, and invalid values. */
  private static void check(ObjectNode clientProperties, ObjectNode wanted) {
    for (String name : (Iterable<String>) clientProperties::fieldNames) {
      if (!List.of("name", "blobId", "isActive").contains(name)) {
        throw SetErrorException.invalid("this property cannot be set", name);
      }
    }
    text(wanted, "name");
    if (clientProperties.path("isActive").asBoolean()) {
      throw SetErrorException.invalid(
          "use onSuccessActivateScript to activate a script", "isActive");
    }
  }

  private static String text(ObjectNode object, String name) {
    if (!object.path(name).isTextual()) {
      throw SetErrorException.invalid("must be a string", name);
    }
    return object.path(name).textValue();
  }

  /** Runs the change for one object and reports its failure without affecting the others. */
  private static CompletionStage<Void> tryChange(
      Supplier<CompletionStage<Void>> attempt, Consumer<SetError> onError) {
    return DONE.thenCompose(start -> attempt.get())
        .exceptionally(
            failure -> {
              onError.accept(error(failure));
              return null;
            });
  }

  private static SetError error(Throwable failure) {
    SetError error = SetError.of(failure);
    return switch (Refusal.of(failure).code()) {
      case INUSE -> new SetError("sieveIsActive", error.description());
      case LIMIT -> new SetError("overQuota", error.description());
      case CANNOT -> SetError.invalidProperties(error.description(), List.of("name"));
      default -> error;
    };
  }

  /** Activates or deactivates a script, and reports every script whose {@code isActive} changed. */
  private static CompletionStage<Void> activate(
      Optional<String> activated,
      boolean isDeactivated,
      SetArguments call,
      SetResponse response,
      JmapCallContext context) {
    Optional<String> id = activated.map(context.created()::resolveOrKeep);
    return context
        .ports()
        .scripts()
        .all(context.account())
        .thenCompose(
            before -> {
              Optional<SieveScript> wanted =
                  id.flatMap(named -> SieveScriptObjects.find(before, named));
              if (wanted.isEmpty() && !isDeactivated) {
                return DONE;
              }
              return change(
                      context,
                      all ->
                          wanted
                              .flatMap(script -> SieveScriptObjects.find(all, script.id()))
                              .map(script -> all.activate(script.name()))
                              .orElseGet(all::deactivate))
                  .thenAccept(after -> reportActivation(before, after, call, response, context));
            });
  }

  private static void reportActivation(
      SieveScripts before,
      SieveScripts after,
      SetArguments call,
      SetResponse response,
      JmapCallContext context) {
    for (SieveScript script : after.all()) {
      boolean wasActive =
          SieveScriptObjects.find(before, script.id()).filter(SieveScript::isActive).isPresent();
      if (script.isActive() != wasActive) {
        call.create().keySet().stream()
            .filter(created -> context.created().resolveOrKeep("#" + created).equals(script.id()))
            .findFirst()
            .ifPresentOrElse(
                created -> response.created(created, SieveScriptObjects.json(script)),
                () ->
                    response.updated(
                        script.id(), JmapJson.object().put("isActive", script.isActive())));
      }
    }
  }
}
