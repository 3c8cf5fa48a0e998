package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code Identity/changes} (RFC 8621 6.2). */
final class IdentityChanges implements JmapMethod {
  @Override
  public String name() {
    return "Identity/changes";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    ChangesArguments call = ChangesArguments.read(arguments, context);
    return SenderIdentities.of(context)
        .thenApply(
            identities -> {
              if (identities.state().equals(call.sinceState())) {
                return JmapMethodResult.of(
                    call.response(
                        context, call.sinceState(), false, List.of(), List.of(), List.of()));
              }
              IdentityStateToken.Changes changes =
                  IdentityStateToken.of(identities.all())
                      .changesSince(
                          IdentityStateToken.read(call.sinceState())
                              .orElseThrow(ChangesArguments::cannotCalculate),
                          call.limit(context.settings().maxObjectsInGet()));
              return JmapMethodResult.of(
                  call.response(
                      context,
                      changes.state().text(),
                      changes.hasMore(),
                      changes.created(),
                      changes.updated(),
                      changes.destroyed()));
            });
  }
}
