package dev.staffetta.smtp.client;

import java.util.List;

/**
 * The policy that sets a connection's TLS requirements, under which sessions are counted in TLS
 * reports (RFC 8460 4.4).
 *
 * @param domain the recipient domain
 * @param lines the policy as published: MTA-STS fields or TLSA record data
 * @param mxHosts the MX patterns of an MTA-STS policy
 */
public record TlsPolicy(String domain, Type type, List<String> lines, List<String> mxHosts) {
  /** The kind of policy. */
  public enum Type {
    TLSA("tlsa"),
    STS("sts"),
    NO_POLICY_FOUND("no-policy-found");

    private final String text;

    Type(String text) {
      this.text = text;
    }

    /** The name of this type in a TLS report. */
    public String text() {
      return text;
    }
  }

  public TlsPolicy {
    lines = List.copyOf(lines);
    mxHosts = List.copyOf(mxHosts);
  }

  /** The policy for a domain that publishes none. */
  public static TlsPolicy none(String domain) {
    return new TlsPolicy(domain, Type.NO_POLICY_FOUND, List.of(), List.of());
  }
}
