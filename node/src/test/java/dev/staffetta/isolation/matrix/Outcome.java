package dev.staffetta.isolation.matrix;

import java.util.Locale;

/** What an event does to a credential: one cell of the matrix. */
enum Outcome {
  STAYS,

  /** It does not work until the event is undone. */
  OFF,
  ENDS;

  boolean worksAfterEvent() {
    return this == STAYS;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
