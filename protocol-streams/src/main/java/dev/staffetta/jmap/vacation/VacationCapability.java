package dev.staffetta.jmap.vacation;

import dev.staffetta.jmap.JmapCapability;

/** The vacation response capability (RFC 8621 1.3.3). */
public enum VacationCapability implements JmapCapability {
  VACATION;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:vacationresponse";
  }
}
