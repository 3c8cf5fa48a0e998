package dev.staffetta.admin;

import java.util.List;

/**
 * The authenticated sender of an admin request.
 *
 * @param name a token's name or an account's address
 * @param isOperator whether the scope is the whole cluster
 * @param domains the scope otherwise, sorted; empty for an operator
 */
public record Caller(String name, boolean isOperator, List<String> domains, boolean isReadOnly) {
  /** The holder of the {@code admin-token} file. */
  public static final Caller ROOT = new Caller("admin-token", true, List.of(), false);

  /** The caller of an endpoint that needs no credentials. */
  public static final Caller ANONYMOUS = new Caller("anonymous", false, List.of(), true);

  public Caller {
    domains = domains.stream().sorted().toList();
  }

  /** Whether a domain, in its normalized form, is in the caller's scope. */
  public boolean administers(String domain) {
    return isOperator || domains.contains(domain);
  }
}
