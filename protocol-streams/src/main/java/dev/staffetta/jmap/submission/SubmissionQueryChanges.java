package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.QueryChangesArguments;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** {@code EmailSubmission/queryChanges} (RFC 8621 7.4). */
final class SubmissionQueryChanges implements JmapMethod {
  @Override
  public String name() {
    return "EmailSubmission/queryChanges";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    QueryChangesArguments call = QueryChangesArguments.read(arguments, context);
    return SubmissionGet.log(context)
        .thenApply(
            log -> {
              SubmissionLog.SubmissionDelta since =
                  log.changesSince(call.sinceQueryState(), Integer.MAX_VALUE)
                      .orElseThrow(ChangesArguments::cannotCalculate);
              Set<String> touched = new HashSet<>(since.updated());
              touched.addAll(since.gone());
              return JmapMethodResult.of(
                  call.response(
                      context,
                      log.state(),
                      Set.copyOf(since.created()),
                      touched,
                      SubmissionQuery.findIds(log, call.filter(), call.sort())));
            });
  }
}
