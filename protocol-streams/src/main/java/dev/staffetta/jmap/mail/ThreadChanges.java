package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.ports.EmailIndex;
import java.util.concurrent.CompletionStage;

/** {@code Thread/changes} (RFC 8621 3.2). */
final class ThreadChanges implements JmapMethod {
  @Override
  public String name() {
    return "Thread/changes";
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
                .threadChanges(
                    context.account(), call.sinceState(), call.limit(EmailIndex.MAX_BATCH_SIZE)))
        .thenApply(
            changes ->
                JmapMethodResult.of(
                    call.response(
                        context,
                        changes.state(),
                        changes.hasMore(),
                        JmapMailIds.all(changes.created(), JmapMailIds::ofThread),
                        JmapMailIds.all(changes.updated(), JmapMailIds::ofThread),
                        JmapMailIds.all(changes.destroyed(), JmapMailIds::ofThread))));
  }
}
