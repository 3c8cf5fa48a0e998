package dev.staffetta.ports;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Domains whose every address stands for the same address in another domain, their target. An alias
 * domain has its own DKIM keys and DNS records, but no accounts or aliases, and is never a target.
 */
public interface AliasDomains {

  /**
   * Makes an existing, empty domain an alias of another; returns false if it already was. {@link
   * Directory#removeDomain} removes an alias domain, and refuses a target.
   */
  CompletionStage<Boolean> link(String domain, String target);

  /** Makes an alias domain an ordinary, empty domain; returns whether it was an alias. */
  CompletionStage<Boolean> unlink(String domain);

  /** Returns an alias domain's target; empty if the domain is not an alias. */
  CompletionStage<Optional<String>> targetOf(String domain);

  /** The alias domains of a target, ascending. */
  CompletionStage<List<String>> of(String target);
}
