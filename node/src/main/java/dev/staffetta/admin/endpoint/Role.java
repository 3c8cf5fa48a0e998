package dev.staffetta.admin.endpoint;

/**
 * Who may use an {@link Operation}. Read-only callers are further limited to endpoints that read.
 */
public enum Role {
  /** Needs no credentials. */
  ANYONE,
  /** An operator, or the holder of the metrics token. */
  MONITOR,
  /** An operator, or an administrator of the domain that the request concerns. */
  DOMAIN_ADMIN,
  /** A caller whose scope is the whole cluster. */
  OPERATOR
}
