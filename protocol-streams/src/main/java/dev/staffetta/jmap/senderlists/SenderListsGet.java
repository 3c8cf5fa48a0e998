package dev.staffetta.jmap.senderlists;

import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** {@code SenderLists/get} (RFC 8620 5.1). */
final class SenderListsGet implements JmapMethod {
  @Override
  public String name() {
    return "SenderLists/get";
  }

  @Override
  public JmapCapability capability() {
    return SenderListsCapability.SENDER_LISTS;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call =
        GetArguments.read(
            arguments,
            context,
            SenderListsObject.PROPERTIES,
            SenderListsObject.PROPERTIES::contains);
    return context
        .ports()
        .senderLists()
        .lists(context.account())
        .thenApply(
            lists ->
                JmapMethodResult.of(
                    call.response(
                        context,
                        SenderListsObject.state(lists),
                        Map.of(SenderListsObject.ID, SenderListsObject.json(lists)))));
  }
}
