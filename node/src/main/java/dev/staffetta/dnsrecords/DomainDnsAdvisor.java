package dev.staffetta.dnsrecords;

import java.util.concurrent.CompletionStage;

/**
 * An administrator's queries about a domain's DNS records. They are refused if the domain does not
 * exist.
 */
public interface DomainDnsAdvisor {
  /** The records that it should have. */
  CompletionStage<DomainZone> records(String domain);

  /** Whether it has them, and whether other servers reach the nodes. */
  CompletionStage<DomainCheckReport> check(String domain);

  /**
   * The same for a job that visits all domains: it generates no DKIM key that is yet to be used.
   */
  default CompletionStage<DomainCheckReport> checkInBackground(String domain) {
    return check(domain);
  }

  /** The policy by which others send mail here over TLS; refused where there is none now. */
  CompletionStage<String> tlsPolicy();
}
