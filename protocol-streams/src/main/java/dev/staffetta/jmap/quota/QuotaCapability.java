package dev.staffetta.jmap.quota;

import dev.staffetta.jmap.JmapCapability;

/** The quota capability (RFC 9425 2). */
enum QuotaCapability implements JmapCapability {
  QUOTA;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:quota";
  }
}
