package dev.staffetta.node;

import dev.staffetta.admin.mail.InboundMailQueries;
import dev.staffetta.inbound.dmarcreports.DmarcReportService;
import dev.staffetta.inbound.dmarcreports.ReceivedDmarcReport;
import dev.staffetta.inbound.spamtraining.SpamVerdictExplainer;
import dev.staffetta.model.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Implements {@link InboundMailQueries} with the data stored in the cluster. */
record StoredInboundMailQueries(SpamVerdictExplainer reasons, DmarcReportService reports)
    implements InboundMailQueries {
  @Override
  public CompletionStage<Optional<SpamVerdictExplainer.VerdictExplanation>> explain(
      AccountId account, String messageId) {
    return reasons.of(account, messageId);
  }

  @Override
  public CompletionStage<List<ReceivedDmarcReport>> reports(String domain) {
    return reports.received(domain);
  }

  @Override
  public CompletionStage<List<String>> reportedDomains() {
    return reports.reportedDomains();
  }
}
