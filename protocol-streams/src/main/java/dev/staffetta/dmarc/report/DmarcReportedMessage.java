package dev.staffetta.dmarc.report;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.config.DomainName;
import dev.staffetta.dkim.DkimResult;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.spf.SpfVerdict;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What an aggregate report says about a message. Messages with equal values share one row (RFC 9990
 * 3.1.1.7).
 *
 * @param client the address that it came from
 * @param isDkimAligned whether a signature vouches for the author
 * @param isSpfAligned whether the envelope's sender does
 * @param headerFrom the author's domain
 * @param envelopeFrom the sender's domain; empty: the envelope has none
 * @param signatures what came of each
 * @param sender what SPF came to
 */
@JsonTypeName("ReportedMail")
public record DmarcReportedMessage(
    String client,
    DmarcDisposition disposition,
    boolean isDkimAligned,
    boolean isSpfAligned,
    Optional<PolicyOverrideReason> override,
    String headerFrom,
    String envelopeFrom,
    List<DkimAuthResult> signatures,
    Optional<SpfAuthResult> sender) {
  /**
   * A signature (RFC 9990 3.1.1.12).
   *
   * @param result as RFC 8601 2.7.1 names it
   */
  @JsonTypeName("ReportedMail.Signature")
  public record DkimAuthResult(String domain, String selector, String result) {}

  /**
   * The domain that SPF was asked about (RFC 9990 3.1.1.13).
   *
   * @param result as RFC 8601 2.7.2 names it
   */
  @JsonTypeName("ReportedMail.Sender")
  public record SpfAuthResult(String domain, String result) {}

  public DmarcReportedMessage {
    signatures = List.copyOf(signatures);
  }

  /** The same for a table, in which nobody looks for signatures. */
  public DmarcReportedMessage withoutSignatures() {
    return new DmarcReportedMessage(
        client,
        disposition,
        isDkimAligned,
        isSpfAligned,
        override,
        headerFrom,
        envelopeFrom,
        List.of(),
        sender);
  }

  /**
   * Of a message that was checked.
   *
   * @param done what was done with it
   * @param override why that is not what the domain wants; a test of the domain says so by itself
   * @param envelopeFrom the sender's domain; empty: the envelope has none
   */
  public static DmarcReportedMessage of(
      InetAddress client,
      DmarcDisposition done,
      Optional<PolicyOverrideReason> override,
      String envelopeFrom,
      SpfVerdict spf,
      List<DkimResult> dkim,
      DmarcResult dmarc) {
    String author = dmarc.authorDomain().orElse("");
    boolean isTest =
        dmarc.verdict() == DmarcVerdict.FAIL
            && dmarc.published().filter(published -> published.record().isTest()).isPresent();
    return new DmarcReportedMessage(
        client.getHostAddress(),
        done,
        dmarc.isDkimAligned(),
        dmarc.isSpfAligned(),
        override.or(
            () -> isTest ? Optional.of(PolicyOverrideReason.POLICY_TEST_MODE) : Optional.empty()),
        author,
        DomainName.normalize(envelopeFrom),
        signatures(author, dkim),
        Optional.of(new SpfAuthResult(DomainName.normalize(spf.domain()), spf.result().toString()))
            .filter(sender -> !sender.domain().isEmpty()));
  }

  /** Those that say most first (RFC 9990 3.1.3); who signed one that cannot be read is not told. */
  private static List<DkimAuthResult> signatures(String author, List<DkimResult> results) {
    return results.stream()
        .sorted(
            Comparator.comparing(DkimResult::isPass)
                .thenComparing(result -> result.signer().filter(s -> isOf(s, author)).isPresent())
                .reversed())
        .flatMap(
            result ->
                result.signer().stream()
                    .map(
                        signer ->
                            new DkimAuthResult(
                                signer.domain(), signer.selector(), result.verdict().text())))
        .toList();
  }

  private static boolean isOf(DkimResult.Signer signer, String author) {
    return signer.domain().equals(author);
  }
}
