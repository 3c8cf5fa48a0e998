package dev.staffetta.sieve;

import java.util.Locale;

/** The location and name of a script (RFC 6609 3.2). */
public record ScriptReference(Location location, String name) {
  /** Whose script it is. */
  public enum Location {
    /** The account's. */
    PERSONAL,
    /** The operator's. */
    GLOBAL
  }

  @Override
  public String toString() {
    return location.name().toLowerCase(Locale.ROOT) + " script '" + name + "'";
  }
}
