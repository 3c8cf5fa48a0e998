package dev.staffetta.smtp.client;

/** The reason why a connection lacks the expected TLS, as stated in TLS reports (RFC 8460 4.3). */
public enum TlsProblem {
  STARTTLS_NOT_SUPPORTED,
  CERTIFICATE_HOST_MISMATCH,
  CERTIFICATE_EXPIRED,
  CERTIFICATE_NOT_TRUSTED,
  /** Any other failure, such as a failed handshake or a certificate that matches no TLSA record. */
  VALIDATION_FAILURE
}
