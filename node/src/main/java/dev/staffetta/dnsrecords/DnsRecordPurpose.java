package dev.staffetta.dnsrecords;

/** The purpose of a DNS record, which determines how it is checked. */
public enum DnsRecordPurpose {
  /** The hosts that take the domain's mail (RFC 5321 5.1). */
  MAIL_HOSTS,
  /** The addresses of a host. */
  ADDRESSES,
  /** An address leads back to its host's name. */
  REVERSE,
  /** Who may send for a name (RFC 7208). */
  SENDERS,
  /** A key that mail is signed with (RFC 6376 3.6.1). */
  SIGNING_KEY,
  /** What becomes of mail that the domain does not vouch for (RFC 9989). */
  DMARC,
  /** Another domain takes the reports on that (RFC 9990 4). */
  REPORTS_WANTED,
  /** There is a policy on TLS (RFC 8461 3.1). */
  TLS_POLICY,
  /** Who gets reports on TLS (RFC 8460 3). */
  TLS_REPORTS,
  /** The key of a host's certificate (RFC 7672). */
  CERTIFICATE_KEY,
  /** Where a service is (RFC 6186, RFC 8314 5.1). */
  SERVICE,
  /** A name that leads to the cluster's web server. */
  WEB_HOST,
  /** Who may issue certificates (RFC 8659). */
  AUTHORITIES
}
