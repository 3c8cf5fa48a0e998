package dev.staffetta.admin;

import dev.staffetta.dmarc.report.DmarcReportRow;
import dev.staffetta.incoming.learning.SpamVerdictExplainer;
import dev.staffetta.incoming.reports.ReceivedDmarcReport;
import dev.staffetta.model.Refusal;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** Admin API routes for inbound mail. */
final class InboundMailRoutes extends AdminDirectives {
  private final InboundMailQueries incoming;

  InboundMailRoutes(InboundMailQueries incoming) {
    this.incoming = incoming;
  }

  Route route() {
    return concat(
        pathPrefix(
            "accounts",
            () ->
                pathPrefix(
                    account ->
                        path(
                            "junk",
                            () ->
                                get(
                                    () ->
                                        parameter(
                                            "message-id",
                                            id -> respond(() -> explain(account, id))))))),
        pathPrefix(
            "domains",
            () ->
                pathPrefix(
                    domain -> path("reports", () -> get(() -> respond(() -> reports(domain)))))));
  }

  private CompletionStage<SpamVerdictExplainer.VerdictExplanation> explain(
      String account, String messageId) {
    return incoming
        .explain(AddressValidator.account(account), messageId)
        .thenApply(
            found ->
                found.orElseThrow(
                    () ->
                        new Refusal(
                            Refusal.Code.NONEXISTENT,
                            account
                                + " has no message "
                                + messageId
                                + "; one that was refused is in the log")));
  }

  private CompletionStage<List<ReportBody>> reports(String domain) {
    return incoming
        .reports(AddressValidator.domain(domain))
        .thenApply(all -> all.stream().map(ReportBody::of).toList());
  }

  /**
   * A DMARC report as the API shows it.
   *
   * @param organization as it calls itself
   * @param sender the domain that vouches for the report
   * @param omitted messages of rows that were too many to keep
   */
  record ReportBody(
      String domain,
      String organization,
      String sender,
      String begin,
      String end,
      String policy,
      List<ReportRowBody> mails,
      long omitted) {
    static ReportBody of(ReceivedDmarcReport report) {
      return new ReportBody(
          report.policy().domain(),
          report.organization(),
          report.sender(),
          report.begin().toString(),
          report.end().toString(),
          report.policy().policy().text(),
          report.rows().stream().map(ReportRowBody::of).toList(),
          report.omitted());
    }
  }

  /**
   * Messages that are alike.
   *
   * @param from the author's domain
   * @param dkim whether a signature vouches for it
   * @param spf whether the sender does
   */
  record ReportRowBody(
      String client, long count, String from, String disposition, boolean dkim, boolean spf) {
    static ReportRowBody of(DmarcReportRow row) {
      return new ReportRowBody(
          row.mail().client(),
          row.count(),
          row.mail().headerFrom(),
          row.mail().disposition().text(),
          row.mail().isDkimAligned(),
          row.mail().isSpfAligned());
    }
  }
}
