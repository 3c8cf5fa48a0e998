package dev.staffetta.jmap.vacation;

import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** {@code VacationResponse/get} (RFC 8621 8.1). */
final class VacationGet implements JmapMethod {
  @Override
  public String name() {
    return "VacationResponse/get";
  }

  @Override
  public JmapCapability capability() {
    return VacationCapability.VACATION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call =
        GetArguments.read(
            arguments, context, VacationResponse.PROPERTIES, VacationResponse.PROPERTIES::contains);
    return context
        .ports()
        .absence()
        .settings(context.account())
        .thenApply(
            settings ->
                JmapMethodResult.of(
                    call.response(
                        context,
                        VacationResponse.state(settings),
                        Map.of(VacationResponse.ID, VacationResponse.json(settings)))));
  }
}
