package dev.staffetta.jmap.quota;

import dev.staffetta.jmap.Capability;

/** The quota capability (RFC 9425 2). */
enum QuotaCapability implements Capability {
  QUOTA;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:quota";
  }
}
