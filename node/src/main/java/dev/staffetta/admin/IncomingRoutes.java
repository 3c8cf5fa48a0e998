package dev.staffetta.admin;

import dev.staffetta.dmarc.report.ReportRow;
import dev.staffetta.incoming.learning.JunkReasons;
import dev.staffetta.incoming.reports.ReceivedReport;
import dev.staffetta.ports.Refusal;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** Admin API routes for inbound mail. */
final class IncomingRoutes extends AdminDirectives {
  private final IncomingMail incoming;

  IncomingRoutes(IncomingMail incoming) {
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
                                            id -> answer(() -> explain(account, id))))))),
        pathPrefix(
            "domains",
            () ->
                pathPrefix(
                    domain -> path("reports", () -> get(() -> answer(() -> reports(domain)))))));
  }

  private CompletionStage<JunkReasons.Explained> explain(String account, String messageId) {
    return incoming
        .explain(AddressSyntax.account(account), messageId)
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
        .reports(AddressSyntax.domain(domain))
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
      List<MailBody> mails,
      long omitted) {
    static ReportBody of(ReceivedReport report) {
      return new ReportBody(
          report.policy().domain(),
          report.organization(),
          report.sender(),
          report.begin().toString(),
          report.end().toString(),
          report.policy().policy().text(),
          report.rows().stream().map(MailBody::of).toList(),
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
  record MailBody(
      String client, long count, String from, String disposition, boolean dkim, boolean spf) {
    static MailBody of(ReportRow row) {
      return new MailBody(
          row.mail().client(),
          row.count(),
          row.mail().headerFrom(),
          row.mail().disposition().text(),
          row.mail().isDkimAligned(),
          row.mail().isSpfAligned());
    }
  }
}
