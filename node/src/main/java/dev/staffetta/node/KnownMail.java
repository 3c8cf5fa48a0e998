package dev.staffetta.node;

import dev.staffetta.admin.IncomingMail;
import dev.staffetta.incoming.learning.JunkReasons;
import dev.staffetta.incoming.reports.ReceivedReport;
import dev.staffetta.incoming.reports.Reports;
import dev.staffetta.ports.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Implements {@link IncomingMail} with the data stored in the cluster. */
record KnownMail(JunkReasons reasons, Reports reports) implements IncomingMail {
  @Override
  public CompletionStage<Optional<JunkReasons.Explained>> explain(
      AccountId account, String messageId) {
    return reasons.of(account, messageId);
  }

  @Override
  public CompletionStage<List<ReceivedReport>> reports(String domain) {
    return reports.received(domain);
  }
}
