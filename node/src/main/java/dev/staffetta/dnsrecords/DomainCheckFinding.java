package dev.staffetta.dnsrecords;

import java.util.List;

/**
 * The result of one check of a domain, as seen from outside.
 *
 * @param name whose records, or which host
 * @param what type of the records, or what was tried
 * @param needed whether mail suffers where it is not right
 * @param found in DNS, as a zone file has it
 * @param write lines for a zone file that would make it right; none where that is not for a zone
 *     file
 * @param remark what is wrong, or worth to know; may be empty
 */
public record DomainCheckFinding(
    String name,
    String what,
    State state,
    boolean needed,
    List<String> found,
    List<String> write,
    String remark) {
  /** How it stands. */
  public enum State {
    RIGHT,
    MISSING,
    WRONG,
    /** Nobody can say now. */
    UNKNOWN
  }

  public DomainCheckFinding {
    found = List.copyOf(found);
    write = List.copyOf(write);
  }

  /** Whether mail suffers. */
  public boolean affectsMail() {
    return needed && (state == State.MISSING || state == State.WRONG);
  }
}
