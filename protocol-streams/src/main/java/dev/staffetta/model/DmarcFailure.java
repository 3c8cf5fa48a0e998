package dev.staffetta.model;

import java.util.List;

/**
 * Says that an inbound message did not pass DMARC, whatever the policy made of that.
 *
 * @param domains those that it may be shown to be from
 * @param isTemporary whether DNS failed, so that it may pass later
 * @param isRejectPolicy whether the policy is {@code p=reject}, even if the message was accepted
 */
public record DmarcFailure(List<String> domains, boolean isTemporary, boolean isRejectPolicy) {
  public DmarcFailure {
    domains = List.copyOf(domains);
  }
}
