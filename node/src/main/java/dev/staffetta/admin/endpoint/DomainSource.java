package dev.staffetta.admin.endpoint;

/**
 * How the domain that a request concerns is found. It decides whether a domain administrator may
 * make the request, and whose audit log shows it.
 */
public enum DomainSource {
  /** The request concerns no domain. */
  NONE,
  /**
   * The path parameter {@code {domain}}, or the domain of {@code {account}} or {@code {address}}.
   */
  PATH,
  /** The query parameter {@code domain}. Only operators may leave it out. */
  QUERY,
  /**
   * The handler limits its response to {@link Caller#domains()}, and calls {@link
   * AdminRequest#requireDomain} for each domain that the request names.
   */
  HANDLER
}
