package dev.staffetta.isolation.matrix;

import java.util.Locale;

/** What an event does to a credential: one cell of the matrix. */
enum Outcome {
  STAYS,
  /** It stays, and {@code account secure} names it. */
  LISTED,
  /** It does not work until the event is undone. */
  OFF,
  ENDS;

  boolean worksAfterEvent() {
    return this == STAYS || this == LISTED;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
