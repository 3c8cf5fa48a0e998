package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.concurrent.CompletionStage;

/** {@code EmailSubmission/changes} (RFC 8621 7.2). */
final class SubmissionChanges implements JmapMethod {
  @Override
  public String name() {
    return "EmailSubmission/changes";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    ChangesArguments call = ChangesArguments.read(arguments, context);
    return SubmissionGet.log(context)
        .thenApply(
            log -> {
              SubmissionLog.SubmissionDelta since =
                  log.changesSince(
                          call.sinceState(), call.limit(context.settings().maxObjectsInGet()))
                      .orElseThrow(ChangesArguments::cannotCalculate);
              return JmapMethodResult.of(
                  call.response(
                      context,
                      since.state(),
                      since.hasMore(),
                      since.created(),
                      since.updated(),
                      since.gone()));
            });
  }
}
