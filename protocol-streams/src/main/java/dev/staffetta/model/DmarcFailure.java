package dev.staffetta.model;

import java.util.List;

/**
 * Says that an inbound message did not pass DMARC, whatever the policy made of that.
 *
 * @param domains those that it may be shown to be from
 * @param isTemporary whether DNS failed, so that it may pass later
 */
public record DmarcFailure(List<String> domains, boolean isTemporary) {
  public DmarcFailure {
    domains = List.copyOf(domains);
  }
}
