package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.ports.EmailIndex;
import java.util.concurrent.CompletionStage;

/** {@code Email/changes} (RFC 8621 4.3). */
final class EmailChanges implements JmapMethod {
  @Override
  public String name() {
    return "Email/changes";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    ChangesArguments call = ChangesArguments.read(arguments, context);
    return ChangesArguments.orCannotCalculate(
            context
                .ports()
                .mails()
                .changes(
                    context.account(), call.sinceState(), call.limit(EmailIndex.MAX_BATCH_SIZE)))
        .thenApply(
            changes ->
                JmapMethodResult.of(
                    call.response(
                        context,
                        changes.state(),
                        changes.hasMore(),
                        JmapMailIds.all(changes.created(), JmapMailIds::of),
                        JmapMailIds.all(changes.updated(), JmapMailIds::of),
                        JmapMailIds.all(changes.destroyed(), JmapMailIds::of))));
  }
}
