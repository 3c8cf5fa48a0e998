package dev.staffetta.smtp.client;

import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RecipientOutcome.Scope;
import java.util.List;

/** Builds the recipient outcomes of messages whose transaction never started. */
final class UnsentMessageOutcomes {
  private UnsentMessageOutcomes() {}

  /** The connection is of no use. */
  static List<RecipientOutcome> all(OutboundMessage mail, String why) {
    return SmtpClientTransaction.of(mail)
        .decideRest(Result.TEMPORARY, new RemoteReply(0, "4.4.2", why), Scope.NOT_BEGUN, false)
        .decided();
  }
}
