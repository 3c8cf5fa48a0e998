package dev.staffetta.admin.mail;

import dev.staffetta.inbound.dmarcreports.ReceivedDmarcReport;
import dev.staffetta.inbound.spamtraining.SpamVerdictExplainer;
import dev.staffetta.model.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The admin API's queries about inbound mail: spam verdicts and received DMARC reports. */
public interface InboundMailQueries {
  /** Why a message is taken for junk, or is not; empty: the account has none of this Message-ID. */
  CompletionStage<Optional<SpamVerdictExplainer.VerdictExplanation>> explain(
      AccountId account, String messageId);

  /** What others told a domain of the mail in its name, the latest first. */
  CompletionStage<List<ReceivedDmarcReport>> reports(String domain);

  /** The domains that have received reports, ascending. */
  CompletionStage<List<String>> reportedDomains();
}
