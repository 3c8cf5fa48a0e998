package dev.staffetta.smtp.client;

import java.util.List;
import java.util.Optional;

/**
 * The TLS requirements for a connection to a hop.
 *
 * @param names the names acceptable in the certificate: {@code mail.example.net}, {@code
 *     *.example.net}; used by {@link Check#NAMES} and, for TLSA records of a trust anchor, by
 *     {@link Check#DANE}, where the first is the TLSA base domain
 * @param tlsa DNSSEC-validated records (RFC 7672 3)
 * @param policy the policy behind these requirements; if empty, the session is not counted in TLS
 *     reports
 */
public record HopSecurity(
    Mode mode, Check check, List<String> names, List<Tlsa> tlsa, Optional<TlsPolicy> policy) {
  /** TLS with any certificate if it is offered, else plain text (RFC 7435). */
  public static final HopSecurity OPPORTUNISTIC =
      new HopSecurity(Mode.OPPORTUNISTIC, Check.NONE, List.of(), List.of());

  /** Plain text only. */
  public static final HopSecurity PLAIN =
      new HopSecurity(Mode.PLAIN, Check.NONE, List.of(), List.of());

  /** Creates requirements for a session that is not counted in TLS reports. */
  public HopSecurity(Mode mode, Check check, List<String> names, List<Tlsa> tlsa) {
    this(mode, check, names, tlsa, Optional.empty());
  }

  /** Returns a copy whose sessions are counted in TLS reports under the given policy. */
  public HopSecurity reportedUnder(TlsPolicy tlsPolicy) {
    return new HopSecurity(mode, check, names, tlsa, Optional.of(tlsPolicy));
  }

  /**
   * The SNI name, if it is not the host name: the TLSA base domain (RFC 7672 8.1), whether or not
   * any of its records is usable.
   */
  Optional<String> serverName() {
    return check == Check.DANE || check == Check.NONE
        ? names.stream().findFirst()
        : Optional.empty();
  }

  public HopSecurity {
    names = List.copyOf(names);
    tlsa = List.copyOf(tlsa);
  }

  /** Whether and when TLS is used. */
  public enum Mode {
    PLAIN,
    /** STARTTLS if offered; if it then fails, the hop may be retried with {@link #PLAIN}. */
    OPPORTUNISTIC,
    /** STARTTLS, or nothing is sent. */
    REQUIRED,
    /** TLS from the first byte (RFC 8314 3.3). */
    IMPLICIT
  }

  /** How the server's certificate is verified. */
  public enum Check {
    NONE,
    /**
     * The certificate must be issued by a trusted CA for one of the names (RFC 8461 4.2, RFC 6125).
     */
    NAMES,
    /** Like {@link #NAMES}, but a failure is only recorded (RFC 8461 5, testing mode). */
    NAMES_NOTED,
    /** The certificate must match a TLSA record (RFC 7672). */
    DANE
  }

  /**
   * A TLSA record (RFC 6698 2.1). Only usages 2 (DANE-TA) and 3 (DANE-EE) are usable (RFC 7672
   * 3.1).
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  public record Tlsa(int usage, int selector, int matchingType, byte[] data) {}
}
