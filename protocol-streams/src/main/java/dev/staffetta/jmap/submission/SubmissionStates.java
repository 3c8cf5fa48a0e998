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

  /** Of {@code EmailSubmission}. */
  public static CompletionStage<String> submissions(AccountId account, JmapPorts ports) {
    return ports.accountData().read(account, SubmissionLog.CODEC).thenApply(SubmissionLog::state);
  }

  /** Of {@code Identity}. All aliases of the account's domain are read for it. */
  public static CompletionStage<String> identities(AccountId account, JmapPorts ports) {
    return SenderIdentities.of(account, ports).thenApply(SenderIdentities::state);
  }
}
