package dev.staffetta.jmap.vacation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.VacationSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code VacationResponse/set} (RFC 8621 8.2). */
final class VacationSet implements JmapMethod {
  private static final SetError SINGLETON_ERROR =
      new SetError("singleton", "VacationResponse is a singleton and can only be updated");

  @Override
  public String name() {
    return "VacationResponse/set";
  }

  @Override
  public JmapCapability capability() {
    return VacationCapability.VACATION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    SetResponse response = new SetResponse(context);
    return context
        .ports()
        .absence()
        .settings(context.account())
        .thenCompose(
            before -> {
              call.checkState(VacationResponse.state(before));
              call.create().keySet().forEach(id -> response.notCreated(id, SINGLETON_ERROR));
              call.destroy()
                  .forEach(
                      id ->
                          response.notDestroyed(
                              id,
                              id.equals(VacationResponse.ID)
                                  ? SINGLETON_ERROR
                                  : SetError.notFound()));
              call.update().keySet().stream()
                  .filter(id -> !id.equals(VacationResponse.ID))
                  .forEach(id -> response.notUpdated(id, SetError.notFound()));
              return Optional.ofNullable(call.update().get(VacationResponse.ID))
                  .map(patch -> update(patch, before, response, context))
                  .orElseGet(() -> CompletableFuture.completedStage(before))
                  .thenApply(
                      after ->
                          JmapMethodResult.of(
                              response.json(
                                  VacationResponse.state(before), VacationResponse.state(after))));
            });
  }

  private static CompletionStage<VacationSettings> update(
      ObjectNode patch, VacationSettings before, SetResponse response, JmapCallContext context) {
    return context
        .ports()
        .absence()
        .change(context.account(), settings -> VacationResponse.applyPatch(settings, patch))
        .thenApply(
            after -> {
              response.updated(VacationResponse.ID);
              return after;
            })
        .exceptionally(
            failure -> {
              response.notUpdated(VacationResponse.ID, SetError.of(failure));
              return before;
            });
  }
}
