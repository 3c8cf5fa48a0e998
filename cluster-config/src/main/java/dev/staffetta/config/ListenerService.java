package dev.staffetta.config;

import java.util.Locale;

/** The service that a listener offers, usually under its name in the IANA service name registry. */
public enum ListenerService {
  /** Mail from other servers, with STARTTLS (RFC 5321, 3207). */
  SMTP(Tls.BY_COMMAND),
  /** Mail from an MTA in front of this server (RFC 2033), with STARTTLS. */
  LMTP(Tls.BY_COMMAND),
  /** Mail from users, with STARTTLS (RFC 6409). */
  SUBMISSION(Tls.BY_COMMAND),
  /** Mail from users, TLS from the first byte (RFC 8314 7.3). */
  SUBMISSIONS(Tls.FROM_THE_START),
  /** POP3 with STLS (RFC 1939, 2595). */
  POP3(Tls.BY_COMMAND),
  /** POP3 with TLS from the first byte (RFC 8314 3.1). */
  POP3S(Tls.FROM_THE_START),
  /** IMAP with STARTTLS (RFC 9051). */
  IMAP(Tls.BY_COMMAND),
  /** IMAP with TLS from the first byte (RFC 8314 3.2). */
  IMAPS(Tls.FROM_THE_START),
  /** ManageSieve with STARTTLS (RFC 5804). */
  SIEVE(Tls.BY_COMMAND),
  /** JMAP and everything else served over HTTPS (RFC 8620, 9110 4.2.2). */
  WEB(Tls.FROM_THE_START),
  /**
   * HTTP without TLS: redirects to {@link #WEB}, and serves what must be reachable without a
   * certificate.
   */
  HTTP(Tls.NEVER);

  private enum Tls {
    FROM_THE_START,
    BY_COMMAND,
    NEVER
  }

  private final Tls tls;

  ListenerService(Tls tls) {
    this.tls = tls;
  }

  /** Whether a connection is TLS from its first byte. */
  public boolean startsWithTls() {
    return tls == Tls.FROM_THE_START;
  }

  /** Whether TLS can be started by a command. */
  public boolean canStartTls() {
    return tls == Tls.BY_COMMAND;
  }

  /** The TLS mode as a word: {@code implicit}, {@code starttls} or {@code none}. */
  public String tls() {
    return switch (tls) {
      case FROM_THE_START -> "implicit";
      case BY_COMMAND -> "starttls";
      case NEVER -> "none";
    };
  }

  /** Whether the service uses HTTP. */
  public boolean isWeb() {
    return this == WEB || this == HTTP;
  }

  /** The service's name, which is its listener's key in the settings: {@code imaps}. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }
}
