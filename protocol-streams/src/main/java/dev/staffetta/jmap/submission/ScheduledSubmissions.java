package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lets administrators cancel the messages that an account has scheduled for later. */
public final class ScheduledSubmissions {

  /** A message that will no longer be sent. */
  public record Cancelled(List<String> recipients, String sendAt) {}

  private ScheduledSubmissions() {}

  /** Cancels all pending submissions. Their messages stay in their folders. */
  public static CompletionStage<List<Cancelled>> cancelAll(
      AccountDataStore accountData, AccountId account) {
    return accountData.change(account, SubmissionLog.CODEC, ScheduledSubmissions::cancelAll);
  }

  private static Change<SubmissionLog, List<Cancelled>> cancelAll(SubmissionLog log) {
    List<ObjectNode> pending =
        log.all().values().stream().filter(SubmissionLog::isPending).toList();
    if (pending.isEmpty()) {
      return Change.none(List.of());
    }
    pending.forEach(submission -> log.put(submission.deepCopy().put("undoStatus", "canceled")));
    List<Cancelled> cancelled = pending.stream().map(ScheduledSubmissions::describe).toList();
    return new Change<>(Optional.of(log), Optional.empty(), cancelled, true);
  }

  private static Cancelled describe(ObjectNode submission) {
    return new Cancelled(
        submission.at("/envelope/rcptTo").findValuesAsText("email"),
        submission.path("sendAt").asText());
  }
}
