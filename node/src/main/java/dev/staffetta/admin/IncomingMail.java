package dev.staffetta.admin;

import dev.staffetta.incoming.learning.JunkReasons;
import dev.staffetta.incoming.reports.ReceivedReport;
import dev.staffetta.ports.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The admin API's queries about inbound mail: spam verdicts and received DMARC reports. */
public interface IncomingMail {
  /** Why a message is taken for junk, or is not; empty: the account has none of this Message-ID. */
  CompletionStage<Optional<JunkReasons.Explained>> explain(AccountId account, String messageId);

  /** What others told a domain of the mail in its name, the latest first. */
  CompletionStage<List<ReceivedReport>> reports(String domain);
}
