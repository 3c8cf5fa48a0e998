package dev.staffetta.jmap.vacation;

import dev.staffetta.jmap.Capability;

/** The vacation response capability (RFC 8621 1.3.3). */
public enum VacationCapability implements Capability {
  VACATION;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:vacationresponse";
  }
}
