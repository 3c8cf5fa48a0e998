package dev.staffetta.smtp.client;

import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RecipientOutcome.Scope;
import java.util.List;

/** Builds the recipient outcomes of messages whose transaction never started. */
final class UnsentMessageOutcomes {
  private UnsentMessageOutcomes() {}

  /** Returns a temporary failure for every recipient, because the connection is unusable. */
  static List<RecipientOutcome> all(OutboundMessage mail, String reason) {
    return SmtpClientTransaction.of(mail)
        .decideRest(Result.TEMPORARY, new RemoteReply(0, "4.4.2", reason), Scope.NOT_BEGUN, false)
        .decided();
  }
}
