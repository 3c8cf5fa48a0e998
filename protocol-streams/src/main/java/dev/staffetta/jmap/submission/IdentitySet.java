package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.JsonNode;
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
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.submission.DirectSubmission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/** {@code Identity/set} (RFC 8621 6.3). */
final class IdentitySet implements JmapMethod {
  private static final List<String> TEXTS = List.of("name", "textSignature", "htmlSignature");

  @Override
  public String name() {
    return "Identity/set";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    SetResponse response = new SetResponse(context);
    return SenderIdentities.of(context)
        .thenCompose(
            before -> {
              call.checkState(before.state());
              CompletionStage<Void> all = CompletableFuture.completedStage(null);
              for (Map.Entry<String, ObjectNode> each : call.create().entrySet()) {
                all =
                    all.thenCompose(
                        done -> create(each.getKey(), each.getValue(), response, context));
              }
              for (Map.Entry<String, ObjectNode> each : call.update().entrySet()) {
                all =
                    all.thenCompose(
                        done -> update(each.getKey(), each.getValue(), before, response, context));
              }
              for (String id : call.destroy()) {
                all = all.thenCompose(done -> destroy(id, before, response, context));
              }
              return all.thenCompose(done -> SenderIdentities.of(context))
                  .thenApply(
                      after -> JmapMethodResult.of(response.json(before.state(), after.state())));
            });
  }

  private static CompletionStage<Void> create(
      String creationId, ObjectNode wanted, SetResponse response, JmapCallContext context) {
    Consumer<SetError> refuse = error -> response.notCreated(creationId, error);
    Optional<MailAddress> address = DirectSubmission.address(wanted.path("email").asText());
    if (address.isEmpty()) {
      refuse.accept(SetError.invalidProperties("email must be an address", List.of("email")));
      return CompletableFuture.completedStage(null);
    }
    return context
        .ports()
        .submission()
        .mayUse(context.account(), address.get())
        .thenCompose(
            mayUse -> {
              if (!mayUse) {
                refuse.accept(
                    new SetError(
                        "forbiddenFrom", "you are not allowed to send as " + address.get()));
                return CompletableFuture.completedStage(null);
              }
              String id = "I" + ContentId.random();
              ObjectNode identity =
                  SenderIdentities.newIdentity(id, address.get().toString(), true);
              identity.setAll(wanted);
              withDefaults(identity);
              Optional<SetError> fault = fault(identity, wanted);
              if (fault.isPresent()) {
                refuse.accept(fault.get());
                return CompletableFuture.completedStage(null);
              }
              return store(context, id, Optional.of(identity))
                  .thenAccept(done -> response.created(creationId, unknown(identity, wanted)))
                  .exceptionally(
                      failure -> {
                        refuse.accept(SetError.of(failure));
                        return null;
                      });
            });
  }

  private static CompletionStage<Void> update(
      String id,
      ObjectNode patch,
      SenderIdentities before,
      SetResponse response,
      JmapCallContext context) {
    Optional<ObjectNode> old = Optional.ofNullable(before.all().get(id));
    Optional<SetError> fault;
    ObjectNode identity = JmapJson.object();
    try {
      ObjectNode changes = PatchObject.withoutUnchanged(old.orElseGet(JmapJson::object), patch);
      identity = old.map(there -> PatchObject.apply(there, changes)).orElseGet(JmapJson::object);
      withDefaults(identity);
      fault =
          old.isEmpty()
              ? Optional.of(SetError.notFound())
              : !identity.path("email").equals(old.get().path("email"))
                  ? Optional.of(
                      SetError.invalidProperties(
                          "this property cannot be changed", List.of("email")))
                  : fault(identity, changes);
    } catch (PatchObject.InvalidPatchException e) {
      fault = Optional.of(e.error());
    }
    if (fault.isPresent()) {
      response.notUpdated(id, fault.get());
      return CompletableFuture.completedStage(null);
    }
    return store(context, id, Optional.of(identity))
        .thenAccept(done -> response.updated(id))
        .exceptionally(
            failure -> {
              response.notUpdated(id, SetError.of(failure));
              return null;
            });
  }

  private static CompletionStage<Void> destroy(
      String id, SenderIdentities before, SetResponse response, JmapCallContext context) {
    Optional<ObjectNode> there = Optional.ofNullable(before.all().get(id));
    if (there.isEmpty() || !there.get().path("mayDelete").asBoolean()) {
      response.notDestroyed(
          id,
          there.isEmpty()
              ? SetError.notFound()
              : new SetError(
                  "forbidden",
                  "the identity of an address that is delivered to you cannot be deleted"));
      return CompletableFuture.completedStage(null);
    }
    return store(context, id, Optional.empty())
        .thenAccept(done -> response.destroyed(id))
        .exceptionally(
            failure -> {
              response.notDestroyed(id, SetError.of(failure));
              return null;
            });
  }

  /** RFC 8620 5.3: null stands for the default, which is no text (RFC 8621 6). */
  private static void withDefaults(ObjectNode identity) {
    for (String name : TEXTS) {
      if (identity.path(name).isNull()) {
        identity.put(name, "");
      }
    }
  }

  /** What the client did not say, or otherwise (RFC 8620 5.3, created). */
  private static ObjectNode unknown(ObjectNode identity, ObjectNode said) {
    ObjectNode unknown = identity.deepCopy();
    said.properties().stream()
        .filter(each -> each.getValue().equals(identity.get(each.getKey())))
        .forEach(each -> unknown.remove(each.getKey()));
    return unknown;
  }

  private static boolean isPeople(JsonNode people) {
    return people.isArray()
        && StreamSupport.stream(people.spliterator(), false)
            .allMatch(one -> one.path("email").isTextual());
  }

  /** What of it is of a wrong type, or is not the client's to say. */
  private static Optional<SetError> fault(ObjectNode identity, ObjectNode said) {
    List<String> wrong = new ArrayList<>();
    for (String name : TEXTS) {
      if (!identity.path(name).isTextual()) {
        wrong.add(name);
      }
    }
    for (String name : List.of("replyTo", "bcc")) {
      JsonNode people = identity.path(name);
      if (!people.isNull() && !isPeople(people)) {
        wrong.add(name);
      }
    }
    said.fieldNames()
        .forEachRemaining(
            name -> {
              if (!SenderIdentities.PROPERTIES.contains(name.replaceFirst("/.*", ""))
                  || name.equals("id")
                  || name.equals("mayDelete")) {
                wrong.add(name);
              }
            });
    return wrong.isEmpty()
        ? Optional.empty()
        : Optional.of(
            SetError.invalidProperties("this property cannot be set to this value", wrong));
  }

  private static CompletionStage<Void> store(
      JmapCallContext context, String id, Optional<ObjectNode> identity) {
    return context
        .ports()
        .accountData()
        .update(
            context.account(),
            SenderIdentities.CODEC,
            all -> {
              identity.ifPresentOrElse(one -> all.set(id, one), () -> all.remove(id));
              return all;
            });
  }
}
