package dev.staffetta.jmap.senderlists;

import dev.staffetta.jmap.JmapCapability;

/** The capability of the allow and block lists, a vendor extension (RFC 8620 1.8). */
public enum SenderListsCapability implements JmapCapability {
  SENDER_LISTS;

  @Override
  public String uri() {
    return "urn:staffetta:jmap:senderlists";
  }
}
