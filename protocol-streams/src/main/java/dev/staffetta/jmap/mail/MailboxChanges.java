package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.EmailIndex.FolderChanges;
import java.util.concurrent.CompletionStage;

/** {@code Mailbox/changes} (RFC 8621 2.2). */
final class MailboxChanges implements JmapMethod {
  @Override
  public String name() {
    return "Mailbox/changes";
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
                .folderChanges(
                    context.account(), call.sinceState(), call.limit(EmailIndex.MAX_BATCH_SIZE)))
        .thenApply(changes -> JmapMethodResult.of(response(changes, call, context)));
  }

  private static ObjectNode response(
      FolderChanges changes, ChangesArguments call, JmapCallContext context) {
    ObjectNode json =
        call.response(
            context,
            changes.state(),
            changes.hasMore(),
            JmapMailIds.all(changes.created(), JmapMailIds::ofFolder),
            JmapMailIds.all(changes.updated(), JmapMailIds::ofFolder),
            JmapMailIds.all(changes.destroyed(), JmapMailIds::ofFolder));
    if (changes.isOnlyCounts()) {
      ArrayNode properties = json.putArray("updatedProperties");
      MailboxJsonWriter.COUNTS.forEach(properties::add);
      return json;
    }
    return json.putNull("updatedProperties");
  }
}
