package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.concurrent.CompletionStage;

/** {@code Identity/get} (RFC 8621 6.1). */
final class IdentityGet implements JmapMethod {
  @Override
  public String name() {
    return "Identity/get";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call =
        GetArguments.read(
            arguments, context, SenderIdentities.PROPERTIES, SenderIdentities.PROPERTIES::contains);
    return SenderIdentities.of(context)
        .thenApply(
            identities -> {
              ObjectNode response = call.response(context, identities.state(), identities.all());
              return JmapMethodResult.of(response);
            });
  }
}
