package dev.staffetta.domain.entity;

import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;

/**
 * An alias with a list policy.
 *
 * @param address the list's canonical address, without subaddress or alias domain
 */
public record DistributionList(MailAddress address, ListPolicy policy) {
  /** The name that members see. */
  public String displayName() {
    return policy.name().isEmpty() ? address.localPart() : policy.name();
  }
}
