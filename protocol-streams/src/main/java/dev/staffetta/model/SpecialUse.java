package dev.staffetta.model;

/** What a mailbox is for (RFC 6154 2). */
public enum SpecialUse {
  ARCHIVE("\\Archive"),
  DRAFTS("\\Drafts"),
  JUNK("\\Junk"),
  SENT("\\Sent"),
  TRASH("\\Trash"),
  /** RFC 8457. */
  IMPORTANT("\\Important"),
  /** This and the following are labels for clients: the server moves no mail in or out. */
  MEMOS("\\Memos"),
  SCHEDULED("\\Scheduled"),
  SNOOZED("\\Snoozed");

  private final String attribute;

  SpecialUse(String attribute) {
    this.attribute = attribute;
  }

  /** As LIST writes it. */
  public String attribute() {
    return attribute;
  }
}
