package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.model.AccountId;
import java.util.concurrent.CompletionStage;

/**
 * The current states of submissions and identities, for callers that only need to know whether they
 * changed.
 */
public final class SubmissionStates {
  private SubmissionStates() {}

  /** The state string of {@code EmailSubmission}. */
  public static CompletionStage<String> submissions(AccountId account, JmapPorts ports) {
    return ports.accountData().read(account, SubmissionLog.CODEC).thenApply(SubmissionLog::state);
  }

  /** The state string of {@code Identity}. Reads all aliases of the account's domain. */
  public static CompletionStage<String> identities(AccountId account, JmapPorts ports) {
    return SenderIdentities.of(account, ports).thenApply(SenderIdentities::state);
  }
}
