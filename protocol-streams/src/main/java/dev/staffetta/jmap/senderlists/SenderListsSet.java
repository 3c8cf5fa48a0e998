package dev.staffetta.jmap.senderlists;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.SenderLists;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code SenderLists/set} (RFC 8620 5.3). */
final class SenderListsSet implements JmapMethod {
  private static final SetError SINGLETON_ERROR =
      new SetError("singleton", "SenderLists is a singleton and can only be updated");

  @Override
  public String name() {
    return "SenderLists/set";
  }

  @Override
  public JmapCapability capability() {
    return SenderListsCapability.SENDER_LISTS;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    SetResponse response = new SetResponse(context);
    return context
        .ports()
        .senderLists()
        .lists(context.account())
        .thenCompose(
            before -> {
              call.checkState(SenderListsObject.state(before));
              call.create().keySet().forEach(id -> response.notCreated(id, SINGLETON_ERROR));
              call.destroy()
                  .forEach(
                      id ->
                          response.notDestroyed(
                              id,
                              id.equals(SenderListsObject.ID)
                                  ? SINGLETON_ERROR
                                  : SetError.notFound()));
              call.update().keySet().stream()
                  .filter(id -> !id.equals(SenderListsObject.ID))
                  .forEach(id -> response.notUpdated(id, SetError.notFound()));
              return Optional.ofNullable(call.update().get(SenderListsObject.ID))
                  .map(patch -> update(patch, before, response, context))
                  .orElseGet(() -> CompletableFuture.completedStage(before))
                  .thenApply(
                      after ->
                          JmapMethodResult.of(
                              response.json(
                                  SenderListsObject.state(before),
                                  SenderListsObject.state(after))));
            });
  }

  private static CompletionStage<SenderLists> update(
      ObjectNode patch, SenderLists before, SetResponse response, JmapCallContext context) {
    return context
        .ports()
        .senderLists()
        .change(context.account(), lists -> SenderListsObject.applyPatch(lists, patch))
        .thenApply(
            after -> {
              response.updated(SenderListsObject.ID);
              return after;
            })
        .exceptionally(
            failure -> {
              response.notUpdated(SenderListsObject.ID, SetError.of(failure));
              return before;
            });
  }
}
