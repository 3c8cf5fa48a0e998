package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code EmailSubmission/get} (RFC 8621 7.1). */
final class SubmissionGet implements JmapMethod {
  private static final List<String> PROPERTIES =
      List.of(
          "id",
          "identityId",
          "emailId",
          "threadId",
          "envelope",
          "sendAt",
          "undoStatus",
          "deliveryStatus",
          "dsnBlobIds",
          "mdnBlobIds");

  @Override
  public String name() {
    return "EmailSubmission/get";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call = GetArguments.read(arguments, context, PROPERTIES, PROPERTIES::contains);
    return log(context)
        .thenApply(log -> JmapMethodResult.of(call.response(context, log.state(), log.all())));
  }

  /** Loads the account's current submission log. */
  static CompletionStage<SubmissionLog> log(JmapCallContext context) {
    return context.ports().accountData().read(context.account(), SubmissionLog.CODEC);
  }
}
