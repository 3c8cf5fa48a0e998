package dev.staffetta.relay;

import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.smtp.client.RecipientOutcome;
import dev.staffetta.smtp.client.RemoteReply;
import java.util.List;

/**
 * Handles a queued message whose content is missing from the store. The content will not come back,
 * so the sender is notified immediately.
 */
final class MissingContentPolicy {
  private static final RemoteReply REPLY =
      new RemoteReply(
          0, "5.3.0", "the message itself could not be read here any more: its content is lost");

  private MissingContentPolicy() {}

  /** Whether a content could not be read since neither this node nor the leader has it. */
  static boolean isLost(Throwable failure) {
    return Refusal.of(failure).code() == Refusal.Code.NONEXISTENT;
  }

  /** What becomes of its message. */
  static List<RecipientOutcome> outcomes(List<MailAddress> recipients) {
    return recipients.stream()
        .map(
            recipient ->
                new RecipientOutcome(
                    recipient,
                    RecipientOutcome.Result.PERMANENT,
                    REPLY,
                    RecipientOutcome.Scope.MESSAGE,
                    false))
        .toList();
  }
}
