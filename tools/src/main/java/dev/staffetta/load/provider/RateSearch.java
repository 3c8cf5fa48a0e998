package dev.staffetta.load.provider;

/**
 * Searches for the highest rate that a server sustains: widens until one rate has held and one has
 * not, then bisects.
 *
 * @param next the rate to try
 * @param held the highest that held; 0 if none
 * @param failed the lowest that did not; infinite if none
 */
record RateSearch(double next, double held, double failed) {
  private static final double FACTOR = 1.4;

  static RateSearch from(double rate) {
    return new RateSearch(rate, 0, Double.POSITIVE_INFINITY);
  }

  /** The search after {@link #next} was tried. */
  RateSearch after(boolean hasHeld) {
    double low = hasHeld ? next : held;
    double high = hasHeld ? failed : next;
    if (low == 0) {
      return new RateSearch(high / FACTOR, low, high);
    }
    return new RateSearch(
        Double.isInfinite(high) ? low * FACTOR : Math.sqrt(low * high), low, high);
  }
}
